using Medallion.Threading.Redis;
using RedLockNet;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using StackExchange.Redis;

namespace AgentClients;

/// <summary>One way to lock. What a lock is depends on the library.</summary>
internal interface IClient
{
    string Key(string name);

    /// <summary>Tries until it has the lock, or the time is over. Returns null then.</summary>
    Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait);

    /// <summary>Returns whether it still had the lock, or null if the library extends by itself.</summary>
    Task<bool?> ExtendAsync(object held, TimeSpan ttl);

    Task<bool> ReleaseAsync(object held);
}

/// <summary>StackExchange.Redis alone, with its LockTake, LockExtend and LockRelease.</summary>
internal sealed class StackExchangeClient(IDatabase server) : IClient
{
    private sealed record Held(string Name, string Value);

    public string Key(string name) => name;

    public async Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        var end = DateTime.UtcNow + wait;
        var held = new Held(name, Guid.NewGuid().ToString());
        while (!await server.LockTakeAsync(name, held.Value, ttl))
        {
            if (DateTime.UtcNow >= end)
            {
                return null;
            }
            await Task.Delay(30);
        }
        return held;
    }

    public async Task<bool?> ExtendAsync(object held, TimeSpan ttl) =>
        held is Held one && await server.LockExtendAsync(one.Name, one.Value, ttl);

    public async Task<bool> ReleaseAsync(object held) =>
        held is Held one && await server.LockReleaseAsync(one.Name, one.Value);
}

internal sealed class RedLockNetClient(IConnectionMultiplexer connection) : IClient
{
    private readonly RedLockFactory factory = RedLockFactory.Create([new RedLockMultiplexer(connection)]);

    public string Key(string name) => $"redlock:{name}";

    public async Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        var taken = wait == TimeSpan.Zero
            ? await this.factory.CreateLockAsync(name, ttl)
            : await this.factory.CreateLockAsync(name, ttl, wait, TimeSpan.FromMilliseconds(30));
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

internal sealed class DistributedLockClient(IDatabase server) : IClient
{
    public string Key(string name) => name;

    public async Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        var one = ttl == TimeSpan.Zero
            ? new RedisDistributedLock(name, server)
            : new RedisDistributedLock(name, server, options => options
                .Expiry(ttl).BusyWaitSleepTime(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(50)));
        return await one.TryAcquireAsync(wait);
    }

    public Task<bool?> ExtendAsync(object held, TimeSpan ttl) => Task.FromResult<bool?>(null);

    public async Task<bool> ReleaseAsync(object held)
    {
        var taken = (RedisDistributedLockHandle)held;
        var had = !taken.HandleLostToken.IsCancellationRequested;
        await taken.DisposeAsync();
        return had;
    }
}
