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
    private static int allowedFreeThreads = MaxFreeThreads; // fewer in an outage that has met the process's thread limit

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
                // If a token has no thread at all, its holder would go on working. It is safer to end the process.
                if (--freeThreads == 0 && Waiting.Count > 0)
                {
                    throw;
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
            while (Waiting.Count == 0 && freeThreads <= allowedFreeThreads && Monitor.Wait(Waiting, IdleLimit))
            {
            }
            if (--freeThreads == 0 && Waiting.Count + leasesAtRisk == 0)
            {
                allowedFreeThreads = MaxFreeThreads;
            }
            return Waiting.TryDequeue(out var source) ? source : null;
        }
    }
}
