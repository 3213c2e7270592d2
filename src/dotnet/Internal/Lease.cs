using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace QuorumLock.Internal;

internal enum LossCause
{
    Expired,
    Closed,
    Shutdown, // the holder is told to stop, but keeps its lock
}

/// <summary>A call for a lock, and then its lease. Its backend refers to this object, but not to the handle, so that a forgotten
/// handle can be reported. No code of the application runs on the thread that answers the call or reports a loss.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The tokens outlive the lease, and their sources have no timer.")]
internal abstract class Lease(LockRequest request, Log log)
{
    private readonly TaskCompletionSource answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LossScope? scope = LossScope.Current;
    private volatile bool isGranted;
    private long grantedAt;
    private CancellationTokenSource? loss; // created when the application asks for it
    private CancellationTokenSource? term; // a leader's
    private volatile bool isLost;
    private bool isReleased;
    private int lossReports;
    private long endsAt; // on the Stopwatch, once the holder was told that the lease is about to end

    public LockRequest Request => request;

    public Task Answered => this.answer.Task;

    public Exception? Error { get; private set; }

    public long? FencingToken { get; private set; }

    public TimeSpan Remaining => this.isLost ? TimeSpan.Zero : this.Validity;

    public CancellationToken LostToken
    {
        get
        {
            lock (this.answer)
            {
                // After a pause, the thread that watches the deadlines may not have run yet.
                this.LoseIfAboutToEnd();
                if (this.isLost)
                {
                    return this.loss is { IsCancellationRequested: true } ? this.loss.Token : new(canceled: true);
                }
                return (this.loss ??= new()).Token;
            }
        }
    }

    /// <summary>Whether the lease is lost, but one of its tokens does not show that yet.</summary>
    public bool IsSignalPending =>
        this.isLost && (this.loss is { IsCancellationRequested: false } || this.term is { IsCancellationRequested: false });

    protected abstract TimeSpan Validity { get; }

    /// <summary>A loss is signalled this long before the lease ends, so that it arrives in time.</summary>
    protected abstract TimeSpan Margin { get; }

    public CancellationTokenRegistration CancelWith(CancellationToken token) =>
        token.UnsafeRegister(static lease => ((Lease)lease!).Cancel(), this);

    /// <summary>Returns a second source that a loss cancels. A linked one would wait for the callbacks of the first.</summary>
    public CancellationTokenSource BeginTerm()
    {
        lock (this.answer)
        {
            this.term = new();
            if (this.LostToken.IsCancellationRequested)
            {
                this.term.Cancel();
            }
            return this.term;
        }
    }

    public void Grant(long? fencingToken)
    {
        (this.grantedAt, this.FencingToken, this.isGranted) = (Stopwatch.GetTimestamp(), fencingToken, true);
        this.answer.TrySetResult();
    }

    /// <summary>Without an error, somebody else has the lock.</summary>
    public void Refuse(Exception? error)
    {
        if (!this.Answered.IsCompleted)
        {
            this.Error = error;
            this.answer.TrySetResult();
        }
    }

    public QuorumLockHandle? Result(Telemetry.Call call, CancellationToken cancel)
    {
        var handle = this.isGranted ? new QuorumLockHandle(this) : null;
        call.End(this.isGranted, this.Error);
        return this.Error switch
        {
            null => handle,
            OperationCanceledException => throw new OperationCanceledException(cancel),
            _ => throw this.Error,
        };
    }

    /// <summary>Returns whether its token may soon have to be cancelled.</summary>
    public bool CheckDeadline()
    {
        // That is at most half the TTL, and a healthy lease is extended earlier.
        var isAtRisk = Volatile.Read(ref this.loss) is not null && !this.isLost && this.Validity <= 5 * this.Margin;
        if (isAtRisk)
        {
            this.LoseIfAboutToEnd();
        }

        // An extension may still have succeeded. The lease ends as announced, or it would be extended for nobody.
        var isOver = Volatile.Read(ref this.endsAt) is > 0 and var end && end <= Stopwatch.GetTimestamp();
        if (isOver && !this.IsSignalPending && !LossSignals.HasBacklog)
        {
            Volatile.Write(ref this.endsAt, 0);
            _ = this.FreeAsync();
        }
        return isAtRisk && !this.isReleased;
    }

    /// <summary>The tokens are cancelled a moment later.</summary>
    public void Lose(LossCause cause)
    {
        lock (this.answer)
        {
            if (this.isReleased || this.isLost)
            {
                return;
            }
            this.scope?.NoteLoss(); // before the holder can react
            this.isLost = true;
            LossSignals.Cancel(this.term, cause);
            LossSignals.Cancel(this.loss, cause);
            this.ReportLoss(cause);
        }
    }

    /// <summary>Logs and counts a lease's first loss. It cancels no token, since a loss may show only at the release.</summary>
    public void ReportLoss(LossCause cause)
    {
        if (this.isGranted && !request.IsProbe && Interlocked.Increment(ref this.lossReports) == 1)
        {
            this.scope?.NoteLoss();
            log.Loss(request, cause);
        }
    }

    public Task ReleaseAsync()
    {
        lock (this.answer)
        {
            this.isReleased = true;
        }
        var freed = this.FreeAsync();
        Telemetry.Released(request, Stopwatch.GetElapsedTime(this.grantedAt));

        // During an outage, a loss callback would wait in vain, while other holders need its thread.
        return LossSignals.IsInCallback && this.isLost ? Task.CompletedTask : freed;
    }

    public void ReportLeak()
    {
        if (!this.isLost)
        {
            log.Leak(request);
        }
    }

    public abstract void Cancel();

    /// <summary>May be called twice.</summary>
    protected abstract Task FreeAsync();

    private void LoseIfAboutToEnd()
    {
        if (this.isLost || this.Validity > this.Margin)
        {
            return;
        }
        this.Lose(LossCause.Expired);

        // A lease without validity is no longer extended. If it was lost early, its holder may still rely on its keys.
        if (this.Validity > TimeSpan.Zero)
        {
            Volatile.Write(ref this.endsAt, Stopwatch.GetTimestamp() + (long)(this.Margin.TotalSeconds * Stopwatch.Frequency));
        }
    }
}
