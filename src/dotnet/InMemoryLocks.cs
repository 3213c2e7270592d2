using QuorumLock.Internal;

namespace QuorumLock;

/// <summary>Stands for the servers in unit tests. Its locks exclude only callers that use this object, so never use it with
/// several instances of an application.</summary>
public sealed class InMemoryLocks
{
    private readonly MemoryLocks locks = new();
    private readonly bool? fencing;

    /// <summary>Whether handles have a <see cref="QuorumLockHandle.FencingToken"/>. Unless this is set, <c>AddQuorumLock</c>
    /// follows the application's <see cref="QuorumLockOptions.Fencing"/>.</summary>
    public bool Fencing
    {
        get => this.fencing ?? false;
        init => this.fencing = value;
    }

    /// <summary>While this is not null, acquisitions throw a <see cref="QuorumLockException"/> with this cause.</summary>
    public QuorumLockError? Failure
    {
        get => this.locks.Failure;
        set => this.locks.Failure = value;
    }

    /// <summary>Creates a provider. Several of them stand for several processes.</summary>
    public QuorumLockProvider CreateProvider() => this.CreateProvider(new());

    /// <summary>Makes the holders of a lock lose it. Their tokens are cancelled when this returns.</summary>
    /// <param name="name">The name of the lock.</param>
    public void Lose(string name) => this.locks.Lose(lease => lease.Request.Names.Contains(name), LossCause.Expired);

    internal QuorumLockProvider CreateProvider(QuorumLockOptions options) =>
        new(new MemoryBackend(this.locks) { Fencing = this.fencing ?? options.Fencing, Ttl = options.Ttl });
}
