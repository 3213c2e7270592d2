using Medallion.Threading;
using Microsoft.Extensions.Logging;
using QuorumLock.Internal;

namespace QuorumLock;

/// <summary>Creates locks that a majority of independent Redis servers keep. Create one for the application; any thread may use it.
/// Any string is a valid name, and no lock is reentrant. A call that fails for another reason than a holder throws
/// <see cref="QuorumLockException"/>.</summary>
public sealed class QuorumLockProvider :
    IDistributedLockProvider, IDistributedSemaphoreProvider, IDistributedReaderWriterLockProvider, IDisposable, IAsyncDisposable
{
    private const int MaxPermits = 999;
    private const int MaxNames = 1000;
    private readonly IBackend backend;
    private readonly QuorumLockProvider? owner; // of the backend, if this is the result of With()
    private readonly HoldLimits limits;

    /// <summary>Begins to connect, without waiting for the servers.</summary>
    /// <param name="nodes">See <see cref="QuorumLockOptions.Nodes"/>.</param>
    /// <exception cref="QuorumLockException">A setting is wrong.</exception>
    public QuorumLockProvider(string nodes)
        : this(new QuorumLockOptions { Nodes = { nodes } })
    {
    }

    /// <inheritdoc cref="QuorumLockProvider(string)"/>
    /// <param name="options">The servers and other settings.</param>
    /// <param name="logger">Gets what an operator should know. Without one, only long outages are written to stderr.</param>
    public QuorumLockProvider(QuorumLockOptions options, ILogger? logger = null)
        : this(new NativeBackend(options ?? throw new ArgumentNullException(nameof(options)), logger)) =>
        this.Logger = logger;

    internal QuorumLockProvider(IBackend backend) => this.backend = backend;

    private QuorumLockProvider(QuorumLockProvider owner, HoldLimits limits) =>
        (this.backend, this.owner, this.limits, this.Logger) = (owner.backend, owner, limits, owner.Logger);

    /// <summary>Ends the threads of a forgotten provider, once its locks have been released.</summary>
    ~QuorumLockProvider()
    {
        if (this.OwnBackend is { } forgotten)
        {
            _ = Task.Run(forgotten.CloseWhenIdle);
        }
    }

    internal ILogger? Logger { get; }

    internal TimeSpan WaitAtStartup { get; init; }

    internal CancellationToken HostStopping { get; init; }

    /// <summary>While this returns true, disposal is left to the <see cref="ProviderOwner"/>.</summary>
    internal Func<bool>? DefersDisposal { get; set; }

    private IBackend? OwnBackend => this.owner is null ? this.backend : null;

    /// <summary>Returns a view of this provider whose locks have other limits. It is cheap, and needs no disposal.</summary>
    /// <param name="ttl">Replaces <see cref="QuorumLockOptions.Ttl"/>.</param>
    /// <param name="minHold">Nobody else gets the lock for this long after the grant, even if it is released. At most
    /// <see cref="QuorumLockOptions.MaxTtl"/>. Use it for a job that several instances start at about the same time.</param>
    /// <param name="maxHold">The lock is lost after this time, which is at least 1 s, even if its holder hangs.</param>
    public QuorumLockProvider With(TimeSpan? ttl = null, TimeSpan? minHold = null, TimeSpan? maxHold = null)
    {
        static long? Milliseconds(TimeSpan? time, TimeSpan min, string name)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(time ?? min, min, name);
            return (long?)time?.TotalMilliseconds;
        }

        return new(this.owner ?? this, new HoldLimits(
            Milliseconds(ttl, NativeSettings.MinTtl, nameof(ttl)) ?? this.limits.Ttl,
            Milliseconds(minHold, TimeSpan.Zero, nameof(minHold)) ?? this.limits.MinHold,
            maxHold == Timeout.InfiniteTimeSpan ? 0 : Milliseconds(maxHold, NativeSettings.MinTtl, nameof(maxHold)) ?? this.limits.MaxHold));
    }

    /// <summary>Waits for an exclusive lock.</summary>
    /// <param name="name">What to lock.</param>
    /// <param name="timeout">How long to wait; by default without limit.</param>
    /// <param name="cancellationToken">Ends the wait, but not a lock that was granted.</param>
    /// <exception cref="TimeoutException">Somebody else has the lock.</exception>
    public ValueTask<QuorumLockHandle> AcquireAsync(
        string name, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        this.WithDeadline([name]).RequireAsync<QuorumLockHandle>(timeout, cancellationToken);

    /// <summary>Returns an exclusive lock, or null if somebody else has it.</summary>
    /// <param name="name">What to lock.</param>
    /// <param name="timeout">How long to wait for the other holder; by default not at all.</param>
    /// <param name="cancellationToken">Ends the wait, but not a lock that was granted.</param>
    public ValueTask<QuorumLockHandle?> TryAcquireAsync(
        string name, TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        this.WithDeadline([name]).TryAsync<QuorumLockHandle>(timeout, cancellationToken);

    /// <summary>Like <see cref="AcquireAsync"/>, for up to 1,000 locks: all or none, and without deadlock in any order.</summary>
    public ValueTask<QuorumLockHandle> AcquireAllAsync(
        IEnumerable<string> names, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        this.WithDeadline([.. names.Distinct()]).RequireAsync<QuorumLockHandle>(timeout, cancellationToken);

    /// <summary>Like <see cref="TryAcquireAsync"/>, for up to 1,000 locks: all or none.</summary>
    public ValueTask<QuorumLockHandle?> TryAcquireAllAsync(
        IEnumerable<string> names, TimeSpan timeout = default, CancellationToken cancellationToken = default) =>
        this.WithDeadline([.. names.Distinct()]).TryAsync<QuorumLockHandle>(timeout, cancellationToken);

    /// <inheritdoc/>
    public IDistributedLock CreateLock(string name) => new NamedLock(this, this.Request([name]));

    /// <summary>Creates a semaphore. At most 999 callers hold it at a time, even if <paramref name="maxCount"/> is larger.</summary>
    /// <param name="name">What to lock.</param>
    /// <param name="maxCount">How many callers may hold it. All of them must use the same number.</param>
    public IDistributedSemaphore CreateSemaphore(string name, int maxCount)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxCount, 1);
        var request = this.Request([name], LockMode.Permit) with { Permits = Math.Min(maxCount, MaxPermits) };
        return new NamedLock(this, request) { MaxCount = maxCount };
    }

    /// <summary>Creates a reader-writer lock. Its write lock is the lock of the same name.</summary>
    /// <param name="name">What to lock.</param>
    public IDistributedReaderWriterLock CreateReaderWriterLock(string name) =>
        new ReaderWriterLocks(new(this, this.Request([name], LockMode.Shared)), new(this, this.Request([name]) with { IsWriter = true }));

    /// <summary>Ends all waits, signals the loss of all locks that are still held, and then releases them.</summary>
    public void Dispose()
    {
        GC.SuppressFinalize(this);
        if (this.DefersDisposal?.Invoke() == true)
        {
            return;
        }
        if (this.HostStopping.IsCancellationRequested)
        {
            this.backend.Drain();
            return;
        }
        this.OwnBackend?.Dispose();
    }

    /// <summary>A host calls this when it stops, although jobs may still run. So this ends all waits and cancels all tokens, but
    /// keeps each lock until its handle is disposed or the process has ended.</summary>
    ValueTask IAsyncDisposable.DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (this.DefersDisposal?.Invoke() != true)
        {
            this.OwnBackend?.Drain();
        }
        return default;
    }

    internal Lease Begin(LockRequest request, long waitMilliseconds)
    {
        var lease = this.backend.Begin(request, waitMilliseconds);
        GC.KeepAlive(this);
        return lease;
    }

    /// <summary>Acquires a lock that nobody else wants. Servers can answer and still grant nothing, as after a restart.</summary>
    internal async Task ProbeAsync(CancellationToken cancel)
    {
        var probe = new NamedLock(this, this.Request([$"health-check:{Guid.NewGuid()}"]) with { IsProbe = true });
        var handle = await probe.AcquireAsync(TimeSpan.Zero, cancel).ConfigureAwait(false);
        await handle.DisposeAsync().ConfigureAwait(false);
    }

    private NamedLock WithDeadline(string[] names) => new(this, this.Request(names)) { HasDeadline = true };

    private LockRequest Request(string[] names, LockMode mode = LockMode.Exclusive)
    {
        ArgumentOutOfRangeException.ThrowIfZero(names.Length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(names.Length, MaxNames);
        return Array.IndexOf(names, null) < 0
            ? new(names, mode, this.limits)
            : throw new ArgumentNullException(null, "The name of a lock is null.");
    }
}
