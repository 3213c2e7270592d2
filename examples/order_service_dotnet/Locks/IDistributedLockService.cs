namespace OrderService.Locks;

public interface IDistributedLockService
{
    /// <summary>Waits for the lock. Returns null if somebody else still has it when the time is over.</summary>
    /// <param name="name">What is locked, for instance one product.</param>
    /// <param name="expiry">When the lock ends by itself if this process dies.</param>
    /// <param name="wait">How long to wait.</param>
    Task<IDistributedLock?> AcquireAsync(string name, TimeSpan expiry, TimeSpan wait, CancellationToken cancel = default);
}

/// <summary>A lock that this process has. It is renewed until it is disposed, which releases it.</summary>
public interface IDistributedLock : IAsyncDisposable
{
    /// <summary>Is cancelled when the lock is lost, or was not renewed in time. Pass it to all work under the lock.</summary>
    CancellationToken Lost { get; }

    /// <summary>Larger than that of every earlier holder. Null if the server gives none, as a plain Redis.</summary>
    long? FencingToken { get; }
}
