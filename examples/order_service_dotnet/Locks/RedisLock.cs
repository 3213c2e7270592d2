using System.Diagnostics;
using StackExchange.Redis;

namespace OrderService.Locks;

/// <summary>A lock that SET has taken. Its scripts compare the value, so they never touch the lock of another.</summary>
internal sealed partial class RedisLock(IDatabase server, string name, string value, TimeSpan expiry, ILogger log)
    : IDistributedLock
{
    private const string Release =
        "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

    private const string Extend =
        "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) else return 0 end";

    private readonly CancellationTokenSource lost = new();
    private Task renewal = Task.CompletedTask;

    public CancellationToken Lost => this.lost.Token;

    public long? FencingToken { get; private set; }

    /// <summary>Gets the fencing token and starts to renew. Returns null if the lock has ended already.</summary>
    /// <param name="asked">When SET was sent.</param>
    public async Task<IDistributedLock?> BeginAsync(long asked)
    {
        try
        {
            this.FencingToken = (long?)await server.ExecuteAsync("REDLOCK.FENCE", (RedisKey)name, value);
            if (this.FencingToken is null)
            {
                await this.DisposeAsync();
                return null;
            }
        }
        catch (RedisServerException error) when (error.Message.StartsWith("ERR unknown command", StringComparison.Ordinal))
        {
            // A plain Redis has no tokens.
        }
        catch
        {
            await this.DisposeAsync();
            throw;
        }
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
            await server.ScriptEvaluateAsync(Release, [name], [value]);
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
            var answer = server.ScriptEvaluateAsync(Extend, [name], [value, (long)expiry.TotalMilliseconds]);
            if ((long)await answer.WaitAsync(this.Lost) == 1)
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
