namespace AgentClients;

/// <summary>One way to lock. What a lock is depends on the library.</summary>
internal interface IClient
{
    /// <summary>Stands for a ttl of 0 where a library has no default.</summary>
    static TimeSpan OrUsual(TimeSpan ttl) => ttl == TimeSpan.Zero ? TimeSpan.FromSeconds(30) : ttl;

    string Key(string name);

    /// <summary>Tries until it has the lock, or the time is over. Returns null then.</summary>
    Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait);

    /// <summary>Returns whether it still had the lock, or null if the library extends by itself.</summary>
    Task<bool?> ExtendAsync(object held, TimeSpan ttl);

    Task<bool> ReleaseAsync(object held);
}
