namespace QuorumLock.Internal;

/// <summary>Disposes a registered provider after all services that depend on it. A container disposes in the reverse order of
/// resolution, and the provider once for each type under which it was resolved, so it would otherwise close too early.
/// This object is resolved only once, before any of these types.</summary>
internal sealed class ProviderOwner : IDisposable, IAsyncDisposable
{
    private readonly IServiceProvider container;

    public ProviderOwner(IServiceProvider container, QuorumLockProvider locks)
    {
        (this.container, this.Locks) = (container, locks);
        locks.DefersDisposal = this.IsContainerClosing; // until then, the application may dispose the provider itself
    }

    public QuorumLockProvider Locks { get; }

    public void Dispose()
    {
        this.Locks.DefersDisposal = null;
        this.Locks.Dispose();
    }

    public ValueTask DisposeAsync()
    {
        this.Locks.DefersDisposal = null;
        return ((IAsyncDisposable)this.Locks).DisposeAsync();
    }

    private bool IsContainerClosing()
    {
        try
        {
            _ = this.container.GetService(typeof(IServiceProvider));
            return false;
        }
        catch (ObjectDisposedException)
        {
            return true;
        }
    }
}
