using System.Diagnostics;
using StackExchange.Redis;

namespace OrderService.Locks;

/// <summary>Takes locks as most programs take them from a plain Redis: it repeats LockTake until that succeeds.</summary>
public sealed class RedisLockService(IConnectionMultiplexer redis, ILogger<RedisLockService> log) : IDistributedLockService
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public async Task<IDistributedLock?> AcquireAsync(
        string name, TimeSpan expiry, TimeSpan wait, CancellationToken cancel = default)
    {
        var server = redis.GetDatabase();
        var value = Guid.NewGuid().ToString();
        var waited = Stopwatch.StartNew();
        while (true)
        {
            var asked = Stopwatch.GetTimestamp();
            if (await server.LockTakeAsync(name, value, expiry))
            {
                return new RedisLock(server, name, value, expiry, log).Begin(asked);
            }
            if (waited.Elapsed >= wait)
            {
                return null;
            }
            await Task.Delay(Pause, cancel);
        }
    }
}
