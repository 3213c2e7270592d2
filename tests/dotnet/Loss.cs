using System.Runtime.CompilerServices;
using Medallion.Threading;

namespace QuorumLock.Tests;

/// <summary>Nothing that the application does may delay an extension or the signal of a loss.</summary>
public sealed class Loss : IDisposable
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(3);
    private readonly ManualResetEventSlim isOver = new();
    private readonly Lines lines = new();
    private readonly RealNodes relays = new();
    private readonly QuorumLockProvider holder;
    private readonly QuorumLockProvider rival = new(RealNodes.Urls);
    private readonly string name = Guid.NewGuid().ToString();

    public Loss() => this.holder = new(new QuorumLockOptions { Nodes = { this.relays.RelayedUrls }, Ttl = Ttl }, this.lines);

    public void Dispose()
    {
        this.isOver.Set();
        this.holder.Dispose();
        this.rival.Dispose();
        this.relays.Dispose();
    }

    [Fact]
    public void ALockOutlivesItsTtlWhileThePoolStarves()
    {
        using var held = this.holder.AcquireLock(this.name);
        var lost = held.HandleLostToken;
        var poolRan = this.StarvePool();
        Assert.Null(this.rival.TryAcquireLock(this.name, 2 * Ttl));
        Assert.Equal((false, false), (lost.IsCancellationRequested, poolRan.IsCompleted));
    }

    [Fact]
    public void TheTokenIsCancelledBeforeARivalHasTheLockDespiteAStarvedPoolAndBlockingCallbacks()
    {
        var others = Enumerable.Range(0, 3).Select(number => this.holder.AcquireLock(this.name + number)).ToList();
        others.ForEach(other => other.HandleLostToken.Register(this.isOver.Wait));
        using var held = this.holder.AcquireLock(this.name);
        var lost = held.HandleLostToken;
        var poolRan = this.StarvePool();
        this.relays.Cut();
        using var next = this.rival.AcquireLock(this.name, 10 * Ttl);
        Assert.Equal((true, false), (lost.IsCancellationRequested, poolRan.IsCompleted));
        Assert.Equal(TimeSpan.Zero, ((QuorumLockHandle)held).RemainingValidity);
        GC.KeepAlive(others);
    }

    [Fact]
    public async Task HungNodesAreAnErrorAndNoHolder()
    {
        this.relays.Cut();
        var error = await Assert.ThrowsAsync<QuorumLockException>(() => this.holder.TryAcquireAsync(this.name).AsTask());
        Assert.Contains(error.Error, new[] { QuorumLockError.NoQuorum, QuorumLockError.TooSlow });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void ManyCallbacksThatDisposeOrBlockRunInTimeInABusyProcess(bool disposes)
    {
        using var locks = new QuorumLockProvider(this.relays.RelayedUrls);
        var handles = Enumerable.Range(0, 300).Select(number => locks.AcquireLock(this.name + number)).ToList();
        var tokens = handles.ConvertAll(held => held.HandleLostToken);
        handles.ForEach(held => held.HandleLostToken.Register(disposes ? held.Dispose : this.isOver.Wait));
        this.relays.Cut();
        Thread.Sleep(((QuorumLockHandle)handles[0]).RemainingValidity - TimeSpan.FromSeconds(3));
        for (var i = 0; i < 4 * Environment.ProcessorCount; i++)
        {
            new Thread(this.Compute).Start();
        }
        using var next = this.rival.AcquireLock(this.name + 299, 10 * Ttl);
        Assert.Equal(300, tokens.Count(token => token.IsCancellationRequested));
        GC.KeepAlive(handles);
    }

    [Fact]
    public async Task TokensAreCancelledBeforeTheirLeasesEndEvenIfThousandsOfCallbacksBlock()
    {
        var handles = await Task.WhenAll(Enumerable.Range(0, 3000).Select(number => this.holder.AcquireAsync(this.name + number).AsTask()));
        var tokens = handles.Select(held => held.HandleLostToken).ToList();
        tokens.ForEach(token => token.Register(this.isOver.Wait));
        this.relays.Cut();
        Thread.Sleep(Ttl / 10); // for replies that were already on their way
        Thread.Sleep(handles.Max(held => held.RemainingValidity));
        Assert.Equal(3000, tokens.Count(token => token.IsCancellationRequested));
        GC.KeepAlive(handles);
    }

    [Fact]
    public async Task WatchingManyTokensDoesNotStarveTheAnswersToCalls()
    {
        async Task<QuorumLockHandle> Watch(int number)
        {
            var held = await this.rival.AcquireAsync(this.name + number).ConfigureAwait(false);
            Assert.True(held.HandleLostToken.CanBeCanceled);
            return held;
        }

        var timeout = TimeSpan.FromMinutes(1);
        var handles = await Task.WhenAll(Enumerable.Range(0, 50_000).Select(Watch)).WaitAsync(timeout);
        await Task.WhenAll(handles.Select(held => held.DisposeAsync().AsTask())).WaitAsync(timeout);
    }

    [Fact]
    public async Task ALossIsLoggedAndFinalEvenIfTheLateExtensionSucceeds()
    {
        using var held = this.holder.AcquireLock(this.name);
        held.HandleLostToken.Register(() => this.relays.Delay = TimeSpan.Zero);
        this.relays.Delay = 10 * Ttl;
        await this.lines.UntilAsync($"'{this.name}' was lost");
        using var next = this.rival.TryAcquireLock(this.name, 2 * Ttl);
        Assert.NotNull(next);
    }

    [Fact]
    public async Task AForgottenProviderLogsItsCollectedHandleAndKeepsTheLock()
    {
        var lost = this.Forget(0, disposesHandle: false);
        GC.Collect();
        GC.WaitForPendingFinalizers();
        await this.lines.UntilAsync("garbage-collected");
        Assert.Null(await this.rival.TryAcquireAsync(this.name + 0, Ttl / 3));
        Assert.False(lost.IsCancellationRequested);
    }

    [Fact]
    public void AForgottenProviderWithoutLocksLeavesNoThreads()
    {
        static int Threads() => Directory.GetDirectories("/proc/self/task").Length;
        var before = Threads();
        for (var number = 0; number < 40; number++)
        {
            this.Forget(number, disposesHandle: true);
        }
        GC.Collect();
        GC.WaitForPendingFinalizers();
        Assert.True(SpinWait.SpinUntil(() => Threads() < before + 20, 10 * Ttl));
    }

    [Fact]
    public async Task OnlyTheInterfacesCompleteAnAttemptAfterTheirTimeout()
    {
        var wait = TimeSpan.FromMilliseconds(5);
        this.relays.Delay = 6 * wait;
        using var held = this.holder.AcquireLock(this.name, wait);
        using var both = await this.holder.TryAcquireAllLocksAsync([this.name + 1, this.name + 2], wait);
        Assert.NotNull(both);
        using var taken = this.rival.AcquireLock(this.name + 3);
        Assert.Null(this.holder.TryAcquireLock(this.name + 3, wait));
        await Assert.ThrowsAsync<QuorumLockException>(() => this.holder.TryAcquireAsync(this.name + 4, wait).AsTask());
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private CancellationToken Forget(int number, bool disposesHandle)
    {
        var held = new QuorumLockProvider(new() { Nodes = { RealNodes.Urls } }, this.lines).AcquireLock(this.name + number);
        using var disposed = disposesHandle ? held : null;
        return held.HandleLostToken;
    }

    private void Compute()
    {
        while (!this.isOver.IsSet)
        {
        }
    }

    // Returns a task that ends if the pool gets to new work.
    private Task StarvePool()
    {
        var ran = new TaskCompletionSource();
        for (var i = 0; i < 1000; i++)
        {
            ThreadPool.QueueUserWorkItem(_ => this.isOver.Wait());
        }
        ThreadPool.QueueUserWorkItem(_ => ran.SetResult());
        return ran.Task;
    }
}
