namespace QuorumLock.Internal;

/// <summary>Cancels tokens on threads of its own, since the application's thread pool may starve. Cancelling runs the
/// application's callbacks, which may block. So whenever tokens are waiting, one thread is free to take the next. In a busy
/// process, a thread is slow to start, so they start as soon as leases are at risk, and each new one starts more.</summary>
internal static class LossSignals
{
    private const int MaxFreeThreads = 256;
    private const int Fanout = 3;
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(10);
    private static readonly Queue<Action> Waiting = new();
    private static int freeThreads;
    private static int leasesAtRisk;
    private static int allowedFreeThreads = MaxFreeThreads; // fewer in an outage that has met the process's thread limit

    [ThreadStatic]
    private static bool isWorker;

    public static bool IsInCallback => isWorker;

    public static bool HasBacklog
    {
        get
        {
            lock (Waiting)
            {
                return Waiting.Count > 0;
            }
        }
    }

    /// <summary>An expiring lease cannot wait for a thread, so only its callbacks do.</summary>
    public static void Cancel(CancellationTokenSource? source, LossCause cause)
    {
        if (source is null)
        {
            return;
        }
        var isMarked = cause == LossCause.Expired && SplitCancellation.TryMark(source);
        lock (Waiting)
        {
            Waiting.Enqueue(isMarked ? () => SplitCancellation.RunCallbacks(source) : source.Cancel);
            Monitor.Pulse(Waiting);
        }
        AddThreadIfNeeded(1);
    }

    /// <summary>Adds to the number of leases that may soon be lost.</summary>
    public static void Expect(int change)
    {
        lock (Waiting)
        {
            leasesAtRisk += change;
        }
        if (change > 0)
        {
            AddThreadIfNeeded(MaxFreeThreads);
        }
    }

    /// <summary>Returns when their tokens report their cancellation, which is before their callbacks run.</summary>
    public static void LoseAll(IReadOnlyList<Lease> leases, LossCause cause)
    {
        foreach (var lease in leases)
        {
            lease.Lose(cause);
        }
        SpinWait.SpinUntil(() => !leases.Any(lease => lease.IsSignalPending));
    }

    private static void AddThreadIfNeeded(int maxFree)
    {
        lock (Waiting)
        {
            if (freeThreads >= Math.Min(Waiting.Count + leasesAtRisk, Math.Min(maxFree, allowedFreeThreads)))
            {
                return;
            }
            freeThreads++;
        }
        try
        {
            new Thread(Work) { IsBackground = true, Name = "QuorumLock loss" }.UnsafeStart();
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException)
        {
            lock (Waiting)
            {
                // Without a thread for its callbacks, a holder could go on working. It is safer to end the process.
                if (--freeThreads == 0 && Waiting.Count > 0)
                {
                    throw new InvalidOperationException(
                        "QuorumLock cannot start a thread to signal the loss of a lock; raise `ulimit -u` or pids.max", error);
                }

                // The application needs threads too.
                allowedFreeThreads = Math.Clamp(freeThreads / 2, 1, allowedFreeThreads);
                Monitor.PulseAll(Waiting);
            }
        }
    }

    private static void Work()
    {
        isWorker = true;
        for (var started = 0; started < Fanout; started++)
        {
            AddThreadIfNeeded(MaxFreeThreads);
        }
        while (Next() is { } signal)
        {
            AddThreadIfNeeded(1);
            try
            {
                signal();
            }
            catch (AggregateException)
            {
                // A callback has thrown. That must not end the process, and with it all other locks.
            }
            lock (Waiting)
            {
                freeThreads++;
            }
        }
    }

    private static Action? Next()
    {
        lock (Waiting)
        {
            while (Waiting.Count == 0 && freeThreads <= allowedFreeThreads && Monitor.Wait(Waiting, IdleLimit))
            {
            }
            if (--freeThreads == 0 && Waiting.Count + leasesAtRisk == 0)
            {
                allowedFreeThreads = MaxFreeThreads;
            }
            return Waiting.TryDequeue(out var signal) ? signal : null;
        }
    }
}
