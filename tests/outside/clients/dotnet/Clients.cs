using CSRedis;
using Medallion.Threading;
using Medallion.Threading.Redis;
using RedLockNet;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using StackExchange.Redis;

namespace AgentClients;

/// <summary>RedLock.net has no default for the pause between tries. One second is the value in its README.</summary>
internal sealed class RedLockNetClient(IConnectionMultiplexer connection) : IClient
{
    private readonly RedLockFactory factory = RedLockFactory.Create([new RedLockMultiplexer(connection)]);

    public string Key(string name) => $"redlock:{name}";

    public async Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        var taken = wait == TimeSpan.Zero
            ? await this.factory.CreateLockAsync(name, IClient.OrUsual(ttl))
            : await this.factory.CreateLockAsync(name, IClient.OrUsual(ttl), wait, TimeSpan.FromSeconds(1));
        return taken.IsAcquired ? taken : null;
    }

    public Task<bool?> ExtendAsync(object held, TimeSpan ttl) => Task.FromResult<bool?>(null);

    public async Task<bool> ReleaseAsync(object held)
    {
        var taken = (IRedLock)held;
        var had = taken.IsAcquired;
        await taken.DisposeAsync();
        return had;
    }
}

/// <summary>The lock, the semaphore, or one side of the reader-writer lock of DistributedLock.Redis.</summary>
internal sealed class DistributedLockClient(IDatabase server, string kind) : IClient
{
    public string Key(string name) => name;

    public async Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        Action<RedisDistributedSynchronizationOptionsBuilder>? options = ttl == TimeSpan.Zero ? null : some => some.Expiry(ttl);
        return kind switch
        {
            "semaphore" => await new RedisDistributedSemaphore(name, 2, server, options).TryAcquireAsync(wait),
            "reader" => await new RedisDistributedReaderWriterLock(name, server, options).TryAcquireReadLockAsync(wait),
            "writer" => await new RedisDistributedReaderWriterLock(name, server, options).TryAcquireWriteLockAsync(wait),
            _ => await new RedisDistributedLock(name, server, options).TryAcquireAsync(wait),
        };
    }

    public Task<bool?> ExtendAsync(object held, TimeSpan ttl) => Task.FromResult<bool?>(null);

    public async Task<bool> ReleaseAsync(object held)
    {
        var taken = (IDistributedSynchronizationHandle)held;
        var had = !taken.HandleLostToken.IsCancellationRequested;
        await taken.DisposeAsync();
        return had;
    }
}

/// <summary>FreeRedis counts in seconds. Its plain Lock waits as long as the lock lasts; another one waits for less.</summary>
internal sealed class FreeRedisClient(string address) : IClient
{
    private readonly FreeRedis.RedisClient server = new(address);

    public string Key(string name) => $"RedisClientLock:{name}";

    public Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        var end = DateTime.UtcNow + wait;
        var seconds = (int)IClient.OrUsual(ttl).TotalSeconds;
        object? taken;
        do
        {
            taken = wait.TotalSeconds < seconds && seconds > 1
                ? this.server.Lock(name, seconds, seconds / 2, waitTimeoutSeconds: 1)
                : this.server.Lock(name, seconds);
        }
        while (taken is null && DateTime.UtcNow < end);
        return Task.FromResult(taken);
    }

    /// <summary>Delay adds to the time that is left. A timer extends the lock, too, so success is null.</summary>
    public Task<bool?> ExtendAsync(object held, TimeSpan ttl) =>
        Task.FromResult<bool?>(((FreeRedis.RedisClient.LockController)held).Delay((int)ttl.TotalMilliseconds) ? null : false);

    public Task<bool> ReleaseAsync(object held) => Task.FromResult(((FreeRedis.RedisClient.LockController)held).Unlock());
}

/// <summary>CSRedisCore has the same lock as FreeRedis, and a TryLock.</summary>
internal sealed class CSRedisCoreClient(string address) : IClient
{
    private readonly CSRedisClient server = new(address);

    public string Key(string name) => $"CSRedisClientLock:{name}";

    public Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        var end = DateTime.UtcNow + wait;
        var seconds = (int)IClient.OrUsual(ttl).TotalSeconds;
        object? taken;
        do
        {
            taken = wait == TimeSpan.Zero ? this.server.TryLock(name, seconds) : this.server.Lock(name, seconds);
        }
        while (taken is null && DateTime.UtcNow < end);
        return Task.FromResult(taken);
    }

    public Task<bool?> ExtendAsync(object held, TimeSpan ttl) =>
        Task.FromResult<bool?>(((CSRedisClientLock)held).Delay((int)ttl.TotalMilliseconds) ? null : false);

    public Task<bool> ReleaseAsync(object held) => Task.FromResult(((CSRedisClientLock)held).Unlock());
}
