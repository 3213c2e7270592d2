using System.Diagnostics;
using StackExchange.Redis;

namespace OrderService.Locks;

/// <summary>A lock that LockTake has taken on a plain Redis.</summary>
internal sealed partial class RedisLock(IDatabase server, string name, string value, TimeSpan expiry, ILogger log)
    : IDistributedLock
{
    private readonly CancellationTokenSource lost = new();
    private Task renewal = Task.CompletedTask;

    public CancellationToken Lost => this.lost.Token;

    public long? FencingToken => null;

    /// <summary>Starts to renew.</summary>
    /// <param name="asked">When LockTake was sent.</param>
    public IDistributedLock Begin(long asked)
    {
        this.TrustFrom(asked);
        this.renewal = this.RenewAsync();
        return this;
    }

    // The work under the lock is done, so a release that fails must not fail the request. The lock then expires.
    public async ValueTask DisposeAsync()
    {
        await this.lost.CancelAsync();
        await this.renewal;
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

    /// <summary>The expiry counts from when the command was sent. The work gets the last tenth of it to stop. A timer
    /// cancels it, so that also happens while a renewal waits for its answer.</summary>
    private void TrustFrom(long asked)
    {
        var left = (expiry * 0.9) - Stopwatch.GetElapsedTime(asked);
        if (left > TimeSpan.Zero)
        {
            this.lost.CancelAfter(left);
        }
        else
        {
            this.lost.Cancel();
        }
    }

    private async Task RenewAsync()
    {
        using var timer = new PeriodicTimer(expiry / 3);
        try
        {
            while (await timer.WaitForNextTickAsync(this.Lost))
            {
                await this.RenewOnceAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // The lock is lost or released.
        }
    }

    private async Task RenewOnceAsync()
    {
        var asked = Stopwatch.GetTimestamp();
        try
        {
            if (await server.LockExtendAsync(name, value, expiry).WaitAsync(this.Lost))
            {
                this.TrustFrom(asked);
            }
            else
            {
                await this.lost.CancelAsync();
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
