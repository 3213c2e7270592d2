using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace QuorumLock.Internal;

/// <summary>Locks through the native library, which extends them on a thread that neither the thread pool nor the garbage
/// collector can stop. A dedicated thread fetches its events, and watches the leases' deadlines.</summary>
internal sealed class NativeBackend : IBackend
{
    private const int CheckEveryMs = 20;
    private const int CredentialsTimeoutMs = 8000;
    private const string SettlingAdvice =
        ". So that no lock is granted twice, a server that is new or has lost data grants none for at least " +
        "QuorumLockOptions.MaxTtl, by default 30 s. QuorumLockOptions.WaitAtStartup lets a host wait for that";

    private const string MismatchAdvice =
        ". Without dev=true, a server remembers the MaxTtl and the server list of its first client. To change them, " +
        "install the redlock CLI, which is separate from this package, and run `redlock init --reconfigure`";

    private const string NodesAdvice = ". For several connection strings, add each to QuorumLockOptions.Nodes";

    private readonly ConcurrentDictionary<ulong, NativeLease> leases = new(); // by tag
    private readonly HashSet<NativeLease> granted = []; // only for the thread that fetches events
    private readonly Native.Manager manager;
    private readonly NativeSettings settings;
    private readonly LockNames names;
    private readonly Log log;
    private ulong lastTag;
    private volatile bool isClosing; // no call may begin or go on
    private volatile bool closesWhenIdle;

    public NativeBackend(QuorumLockOptions options, ILogger? logger)
    {
        this.log = new(logger);
        this.settings = new(options, logger, this.log);
        Native.Load();
        var (pairs, count) = (this.settings.Pairs, (nuint)this.settings.Pairs.Length / 2);
        if (options.UsesConfig)
        {
            Native.RefuseHiddenVariables(options.ConfigFile is null);
        }
        var status = options.UsesConfig
            ? Native.OpenConfig(options.ConfigFile, pairs, count, out this.manager)
            : Native.Open(pairs, count, out this.manager);
        if (status != Native.Ok)
        {
            throw ErrorOf(status, options.Nodes.Any(node => node.Contains(',')) ? NodesAdvice : "")!;
        }
        try
        {
            this.settings.ReadBack(this.manager.Number, options);
        }
        catch (QuorumLockException)
        {
            this.manager.Dispose();
            throw;
        }
        this.names = new(this.settings.HasPrefix, this.log);
        this.log.Flush();
        new Thread(this.FetchEvents) { IsBackground = true, Name = "QuorumLock events" }.UnsafeStart();
    }

    public Lease Begin(LockRequest request, long waitMilliseconds)
    {
        var options = this.settings.OptionsOf(request) with { Wait = waitMilliseconds, Tag = Interlocked.Increment(ref this.lastTag) };
        var encoded = this.names.Encode(request);
        var lease = this.leases[options.Tag] = new(this, request);

        ulong id = 0;
        var status = this.isClosing ? Native.Closed : Native.Acquire(this.manager.Number, encoded, options, out id);
        if (status != Native.Ok)
        {
            var error = ErrorOf(status)!;
            this.Remove(options.Tag);
            throw error;
        }

        lease.Id = id;
        Interlocked.MemoryBarrier(); // StopHolders() either sees the id, or has set isClosing
        if (this.isClosing)
        {
            lease.Cancel();
        }
        return lease;
    }

    public void Dispose()
    {
        this.StopHolders(LossCause.Closed);
        this.manager.Dispose();
    }

    public void Drain()
    {
        this.StopHolders(LossCause.Shutdown);
        this.CloseWhenIdle();
    }

    public void CloseWhenIdle()
    {
        this.closesWhenIdle = true;
        this.CloseIfDue();
    }

    private static Exception? ErrorOf(int status, string adviceIfInvalid = "") => status switch
    {
        Native.Contended => null,
        Native.Cancelled => new OperationCanceledException(),
        Native.Closed or Native.BadHandle => new ObjectDisposedException(nameof(QuorumLockProvider)),
        (int)QuorumLockError.Settling => new QuorumLockException(QuorumLockError.Settling, Native.Message + SettlingAdvice),
        (int)QuorumLockError.Invalid => new QuorumLockException(QuorumLockError.Invalid, Native.Message + adviceIfInvalid),
        _ => new QuorumLockException((QuorumLockError)status, Native.Message),
    };

    private void StopHolders(LossCause cause)
    {
        this.isClosing = true;
        Interlocked.MemoryBarrier(); // Begin() either sees that, or has added its lease
        List<NativeLease> all = [.. this.leases.Values];
        all.FindAll(lease => !lease.Answered.IsCompleted).ForEach(lease => lease.Cancel());
        LossSignals.LoseAll(all, cause);
        this.log.Flush();
    }

    private NativeLease? Remove(ulong tag)
    {
        this.leases.TryRemove(tag, out var lease);
        this.CloseIfDue();
        return lease;
    }

    private void CloseIfDue()
    {
        if (this.closesWhenIdle && this.leases.IsEmpty)
        {
            this.manager.Dispose();
        }
    }

    // The callback may block, and the thread pool may starve.
    private void AskForCredentials(ulong tag, string server) => new Thread(() =>
    {
        QuorumLockCredentials? given = null;
        try
        {
            using var timeout = new CancellationTokenSource(CredentialsTimeoutMs);
            given = this.settings.Credentials!(server, timeout.Token).AsTask().WaitAsync(timeout.Token).GetAwaiter().GetResult();
        }
        catch (Exception error)
        {
            // Its message may contain a secret.
            this.log.Write(LogLevel.Warning, $"The credentials callback for {server} threw {error.GetType()}.");
        }
        var lifetime = given?.ExpiresOn - DateTimeOffset.UtcNow is { } left ? Math.Max((long)left.TotalMilliseconds, 1) : 0;
        _ = Native.ProvideCredentials(this.manager.Number, tag, given?.User, given?.Password, lifetime);
    })
    { IsBackground = true, Name = "QuorumLock credentials" }.UnsafeStart();

    private void FetchEvents()
    {
        var next = new Native.Event { Size = (uint)Unsafe.SizeOf<Native.Event>() };
        var checkedAt = Stopwatch.GetTimestamp();
        var isIdle = true;
        var atRisk = 0;
        int status;
        while ((status = Native.NextEvent(this.manager.Number, isIdle ? -1 : CheckEveryMs, ref next)) is not (Native.Closed or Native.BadHandle))
        {
            if (status == Native.Ok)
            {
                this.Handle(next);
            }
            isIdle = status == Native.NoEvent && this.leases.IsEmpty; // a grant is an event, so it ends the wait
            if (Stopwatch.GetElapsedTime(checkedAt).TotalMilliseconds >= CheckEveryMs / 2)
            {
                var before = atRisk;
                atRisk = this.granted.Count(lease => lease.CheckDeadline());
                LossSignals.Expect(atRisk - before);
                checkedAt = Stopwatch.GetTimestamp(); // only now, or a slow check would run again after every event
            }
        }
        LossSignals.Expect(-atRisk);
        foreach (var (_, lease) in this.leases)
        {
            lease.Refuse(ErrorOf(Native.Closed));
            lease.Released.TrySetResult();
        }
    }

    private void Handle(in Native.Event next)
    {
        switch (next.Kind)
        {
            case Native.EventKind.Granted when this.leases.TryGetValue(next.Tag, out var lease):
                this.granted.Add(lease);
                lease.Grant(next.FencingToken != 0 ? next.FencingToken : null);
                break;
            case Native.EventKind.Failed:
                var error = ErrorOf(this.isClosing ? Native.Closed : next.Status, MismatchAdvice);
                this.Remove(next.Tag)?.Refuse(error);
                break;
            case Native.EventKind.Lost when this.leases.TryGetValue(next.Tag, out var lease):
                lease.Lose(LossCause.Expired);
                break;
            case Native.EventKind.Released when this.Remove(next.Tag) is { } lease:
                this.granted.Remove(lease);
                if (next.Status == Native.Lost)
                {
                    lease.ReportLoss(LossCause.Expired);
                }
                lease.Released.TrySetResult();
                break;
            case Native.EventKind.Log:
                this.log.Write(NativeSettings.Levels[next.LogLevel].Level, Native.Message);
                break;
            case Native.EventKind.Credentials:
                this.AskForCredentials(next.Tag, Native.Message);
                break;
        }
    }

    private sealed class NativeLease(NativeBackend backend, LockRequest request) : Lease(request, backend.log)
    {
        public ulong Id { get; set; }

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override TimeSpan Validity =>
            Native.ValidFor(backend.manager.Number, this.Id, out var left) == Native.Ok ? TimeSpan.FromMilliseconds(left) : TimeSpan.Zero;

        protected override TimeSpan Margin => TimeSpan.FromMilliseconds(backend.settings.MarginMsOf(this.Request));

        public override void Cancel() => _ = Native.Cancel(backend.manager.Number, this.Id);

        protected override Task FreeAsync() =>
            Native.Release(backend.manager.Number, this.Id) == Native.Ok ? this.Released.Task : Task.CompletedTask;
    }
}
