using System.Diagnostics;

namespace QuorumLock.Internal;

/// <summary>One provider's view of locks in memory.</summary>
internal sealed class MemoryBackend(MemoryLocks locks) : IBackend
{
    private volatile bool isDisposed;

    public bool Fencing { get; init; }

    public TimeSpan? Ttl { get; init; }

    public Lease Begin(LockRequest request, long waitMilliseconds)
    {
        ObjectDisposedException.ThrowIf(this.isDisposed, typeof(QuorumLockProvider));
        if (request.Limits is { MaxHold: > 0 } limits && limits.MinHold > limits.MaxHold)
        {
            throw new QuorumLockException(QuorumLockError.Invalid, $"minHold is {limits.MinHold} ms; it must not exceed maxHold.");
        }
        var lease = new MemoryLease(locks, this, request);
        locks.Add(lease);
        if (waitMilliseconds == 0)
        {
            locks.Withdraw(each => each == lease, null);
        }
        else if (waitMilliseconds > 0)
        {
            _ = lease.Answered.WaitAsync(TimeSpan.FromMilliseconds(waitMilliseconds))
                .ContinueWith(_ => locks.Withdraw(each => each == lease, null), TaskScheduler.Default);
        }
        return lease;
    }

    public void Dispose() => this.Close(LossCause.Closed);

    public void Drain() => this.Close(LossCause.Shutdown);

    public void CloseWhenIdle()
    {
    }

    private void Close(LossCause cause)
    {
        this.isDisposed = true;
        locks.Withdraw(lease => lease.Backend == this, new ObjectDisposedException(nameof(QuorumLockProvider)));
        locks.Lose(lease => lease.Backend == this, cause);
    }
}

/// <summary>It never expires, so it always reports its full TTL.</summary>
internal sealed class MemoryLease(MemoryLocks locks, MemoryBackend backend, LockRequest request) : Lease(request, new(null))
{
    private readonly Stopwatch held = new();

    public MemoryBackend Backend => backend;

    protected override TimeSpan Validity => this.Request.Limits.Ttl is > 0 and var ttl
        ? TimeSpan.FromMilliseconds(ttl)
        : backend.Ttl >= NativeSettings.MinTtl ? backend.Ttl.Value : NativeSettings.DefaultTtl;

    protected override TimeSpan Margin => TimeSpan.Zero;

    public void BeginHold(long? fencingToken)
    {
        this.held.Start();
        this.Grant(fencingToken);
        if (this.Request.Limits.MaxHold is > 0 and var maxHold)
        {
            After(maxHold, () => locks.Lose(each => each == this, LossCause.Expired));
        }
    }

    public override void Cancel() => locks.Withdraw(each => each == this, new OperationCanceledException());

    protected override Task FreeAsync()
    {
        After(this.Request.Limits.MinHold - this.held.ElapsedMilliseconds, () => locks.Remove(this));
        return Task.CompletedTask;
    }

    private static void After(long milliseconds, Action act) => Task.Delay((int)Math.Clamp(milliseconds, 0, int.MaxValue))
        .ContinueWith(_ => act(), default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
}
