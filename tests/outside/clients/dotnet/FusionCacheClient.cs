using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Locking.Distributed;
using ZiggyCreatures.Caching.Fusion.Locking.Distributed.Redis;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;

namespace AgentClients;

/// <summary>FusionCache holds a lock while a factory computes a missing entry. The lock always lasts 30 s, and is renewed.
/// The factory also runs after an error or a timeout, without the lock. So this class watches what the locker answers.</summary>
internal sealed class FusionCacheClient : IClient, IFusionCacheDistributedLocker
{
    private readonly FusionCacheOptions options = new();
    private readonly FusionCache cache;
    private readonly RedisDistributedLocker locker;
    private Task<object?> answer = Task.FromResult<object?>(null);

    public FusionCacheClient(string address)
    {
        this.locker = new RedisDistributedLocker(new RedisDistributedLockerOptions { Configuration = address });
        this.cache = new FusionCache(this.options);
        // It releases the lock when it has written to its second level, so it needs one. That is never the agent.
        var secondLevel = new MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions()));
        this.cache.SetupDistributedCache(secondLevel, new FusionCacheSystemTextJsonSerializer());
        this.cache.SetupDistributedLocker(this);
    }

    private sealed record Held(string Name, Task<object?> Answer, TaskCompletionSource<int> Entry, Task Call);

    public string Key(string name) => name + this.options.InternalStrings.DistributedLockerLockNameSuffix;

    public async Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var entry = new TaskCompletionSource<int>();
        var call = this.cache.GetOrSetAsync<int>(
            name,
            _ =>
            {
                entered.SetResult();
                return entry.Task;
            },
            some => some.SetDistributedLockTimeout(wait)).AsTask();
        await await Task.WhenAny(entered.Task, call);
        var held = new Held(name, this.answer, entry, call);
        if (held.Answer is { IsCompletedSuccessfully: true, Result: not null })
        {
            return held;
        }
        await this.EndAsync(held);
        return await held.Answer;
    }

    public Task<bool?> ExtendAsync(object held, TimeSpan ttl) => Task.FromResult<bool?>(null);

    public async Task<bool> ReleaseAsync(object held)
    {
        var taken = (Held)held;
        var handle = (Medallion.Threading.IDistributedSynchronizationHandle)(await taken.Answer)!;
        var had = !handle.HandleLostToken.IsCancellationRequested;
        await this.EndAsync(taken);
        return had;
    }

    public ValueTask<object?> AcquireLockAsync(string cacheName, string cacheInstanceId, string operationId, string key,
        string lockName, TimeSpan timeout, ILogger? logger, CancellationToken token) =>
        new(this.answer = this.locker
            .AcquireLockAsync(cacheName, cacheInstanceId, operationId, key, lockName, timeout, logger, token).AsTask());

    public ValueTask ReleaseLockAsync(string cacheName, string cacheInstanceId, string operationId, string key,
        string lockName, object? lockObj, ILogger? logger, CancellationToken token) =>
        this.locker.ReleaseLockAsync(cacheName, cacheInstanceId, operationId, key, lockName, lockObj, logger, token);

    public object? AcquireLock(string cacheName, string cacheInstanceId, string operationId, string key,
        string lockName, TimeSpan timeout, ILogger? logger, CancellationToken token) => throw new NotSupportedException();

    public void ReleaseLock(string cacheName, string cacheInstanceId, string operationId, string key,
        string lockName, object? lockObj, ILogger? logger, CancellationToken token) => throw new NotSupportedException();

    public void Dispose() => this.locker.Dispose();

    /// <summary>Lets the factory return, and removes its entry, so that the next call locks again.</summary>
    private async Task EndAsync(Held held)
    {
        held.Entry.SetResult(0);
        await held.Call;
        await this.cache.RemoveAsync(held.Name);
    }
}
