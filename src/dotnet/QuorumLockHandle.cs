using Medallion.Threading;
using QuorumLock.Internal;

namespace QuorumLock;

/// <summary>A lock that is held, and extended until it is disposed, so keep it in a <c>using</c> variable. A handle that is
/// garbage-collected instead logs an error, and its lock stays held until the provider is disposed.</summary>
public sealed class QuorumLockHandle : IDistributedSynchronizationHandle
{
    private Lease? lease;

    internal QuorumLockHandle(Lease lease)
    {
        this.lease = lease;
        this.FencingToken = lease.FencingToken;
    }

    /// <summary>Only reports a forgotten lock. The collector may run right after the handle's last use, while the work goes on.</summary>
    ~QuorumLockHandle() => this.lease?.ReportLeak();

    /// <summary>Is cancelled if the lock is lost, before anyone else can have it. Disposal does not cancel it. Its callbacks
    /// run in turn on a dedicated thread, so one that blocks can delay a linked token. Their exceptions are ignored.</summary>
    public CancellationToken HandleLostToken
    {
        get
        {
            var held = this.lease;
            ObjectDisposedException.ThrowIf(held is null, this);
            return held.LostToken;
        }
    }

    /// <summary>Larger than that of every earlier holder. Store it in the database before you read, and check it with each
    /// write, so that the database can refuse a holder that was paused. If you send it only with the write, that holder can
    /// still write after your read. Null unless <see cref="QuorumLockOptions.Fencing"/> is on.</summary>
    public long? FencingToken { get; }

    /// <summary>For how long the lock is safe even if no server answers any more. Zero once it is lost or disposed.</summary>
    public TimeSpan RemainingValidity => this.lease?.Remaining ?? TimeSpan.Zero;

    /// <summary>Releases the lock, and waits for a majority of the servers, for at most a quarter of the TTL. Never throws.</summary>
    public void Dispose()
    {
        GC.SuppressFinalize(this);
        Interlocked.Exchange(ref this.lease, null)?.ReleaseAsync().Wait();
    }

    /// <inheritdoc cref="Dispose"/>
    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return new(Interlocked.Exchange(ref this.lease, null)?.ReleaseAsync() ?? Task.CompletedTask);
    }

    internal CancellationTokenSource BeginTerm() => this.lease!.BeginTerm();
}
