using System.Diagnostics;
using StackExchange.Redis;

namespace OrderService.Locks;

/// <summary>Takes locks as most programs take them from Redis: SET with NX, a random value and an expiry.</summary>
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
            if (await server.StringSetAsync(name, value, expiry, When.NotExists))
            {
                return await new RedisLock(server, name, value, expiry, log).BeginAsync(asked);
            }
            if (waited.Elapsed >= wait)
            {
                return null;
            }
            await Task.Delay(Pause, cancel);
        }
    }
}
