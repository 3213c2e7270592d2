namespace QuorumLock.Internal;

/// <summary>Cancels tokens on threads of its own, since the application's thread pool may starve. Cancelling runs the
/// application's callbacks, which may block. So whenever tokens are waiting, one thread is free to take the next. In a busy
/// process, a thread is slow to start, so they start as soon as leases are at risk, and each new one starts more.</summary>
internal static class LossSignals
{
    private const int MaxFreeThreads = 256;
    private const int Fanout = 3;
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(10);
    private static readonly Queue<CancellationTokenSource> Waiting = new();
    private static int freeThreads;
    private static int leasesAtRisk;

    [ThreadStatic]
    private static bool isWorker;

    public static bool IsInCallback => isWorker;

    public static void Cancel(CancellationTokenSource? source)
    {
        if (source is null)
        {
            return;
        }
        lock (Waiting)
        {
            Waiting.Enqueue(source);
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
            if (freeThreads >= Math.Min(Waiting.Count + leasesAtRisk, maxFree))
            {
                return;
            }
            freeThreads++;
        }
        new Thread(Work) { IsBackground = true, Name = "QuorumLock loss" }.UnsafeStart();
    }

    private static void Work()
    {
        isWorker = true;
        for (var started = 0; started < Fanout; started++)
        {
            AddThreadIfNeeded(MaxFreeThreads);
        }
        while (Next() is { } source)
        {
            AddThreadIfNeeded(1);
            try
            {
                source.Cancel();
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

    private static CancellationTokenSource? Next()
    {
        lock (Waiting)
        {
            while (Waiting.Count == 0 && Monitor.Wait(Waiting, IdleLimit))
            {
            }
            freeThreads--;
            return Waiting.TryDequeue(out var source) ? source : null;
        }
    }
}
