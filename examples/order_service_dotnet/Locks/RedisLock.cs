using System.Diagnostics;
using StackExchange.Redis;

namespace OrderService.Locks;

/// <summary>A lock that LockTake has taken on a plain Redis.</summary>
internal sealed partial class RedisLock(IDatabase server, string name, string value, TimeSpan expiry, ILogger log)
    : IDistributedLock
{
    private readonly LossSignal lost = new();
    private readonly PeriodicTimer timer = new(expiry / 3);

    public CancellationToken Lost => this.lost.Token;

    public long? FencingToken => null;

    /// <summary>Starts to renew.</summary>
    /// <param name="asked">When LockTake was sent.</param>
    public IDistributedLock Begin(long asked)
    {
        this.TrustFrom(asked);
        _ = this.RenewAsync();
        return this;
    }

    // The work under the lock is done, so a release that fails must not fail the request. The lock then expires.
    public async ValueTask DisposeAsync()
    {
        this.timer.Dispose();
        this.lost.Dispose();
        try
        {
            await server.LockReleaseAsync(name, value);
        }
        catch (Exception error) when (error is RedisException or RedisTimeoutException)
        {
            NotReleased(log, name, error.Message);
        }
    }

    private void TrustFrom(long asked)
    {
        if (!this.lost.Trust(asked, expiry))
        {
            this.lost.Fire();
        }
    }

    private async Task RenewAsync()
    {
        while (await this.timer.WaitForNextTickAsync() && !this.lost.IsOver)
        {
            await this.RenewOnceAsync();
        }
    }

    private async Task RenewOnceAsync()
    {
        var asked = Stopwatch.GetTimestamp();
        try
        {
            if (await server.LockExtendAsync(name, value, expiry))
            {
                this.TrustFrom(asked);
            }
            else
            {
                this.lost.Fire();
            }
        }
        catch (Exception error) when (error is RedisException or RedisTimeoutException)
        {
            NotRenewed(log, name, error.Message); // the next try may still be in time
        }
    }

    [LoggerMessage(LogLevel.Warning, "{Name} is not renewed: {Reason}")]
    private static partial void NotRenewed(ILogger log, string name, string reason);

    [LoggerMessage(LogLevel.Warning, "{Name} is not released and will expire: {Reason}")]
    private static partial void NotReleased(ILogger log, string name, string reason);
}
