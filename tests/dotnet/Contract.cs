using System.Runtime.CompilerServices;
using Medallion.Threading;

namespace QuorumLock.Tests;

/// <summary>What the interfaces promise, on real nodes and in memory alike. The two providers stand for two processes.</summary>
public abstract class Contract(Func<QuorumLockProvider> create) : IDisposable
{
    private static readonly TimeSpan Brief = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private readonly QuorumLockProvider first = create();
    private readonly QuorumLockProvider second = create();
    private readonly string name = Guid.NewGuid().ToString();

    public void Dispose()
    {
        this.first.Dispose();
        this.second.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task ALockExcludesEverybodyUntilItIsDisposed()
    {
        var (mine, theirs) = (this.first.CreateLock(this.name), this.second.CreateLock(this.name));
        Assert.Equal(this.name, mine.Name);
        var held = mine.Acquire();
        Assert.Null(mine.TryAcquire());
        Assert.Null(await theirs.TryAcquireAsync(Brief));
        Assert.Throws<TimeoutException>(() => theirs.Acquire(Brief));
        await Assert.ThrowsAsync<TimeoutException>(() => theirs.AcquireAsync(TimeSpan.Zero).AsTask());
        var waiting = theirs.AcquireAsync(Limit);
        held.Dispose();
        await using var next = await waiting;
        held.Dispose();
        Assert.Null(mine.TryAcquire());
    }

    [Fact]
    public async Task CancellationEndsAWaitButNotALock()
    {
        using var cancel = new CancellationTokenSource();
        var held = await this.first.AcquireAsync(this.name, cancellationToken: cancel.Token);
        var waiting = this.second.AcquireAsync(this.name, cancellationToken: cancel.Token).AsTask();
        cancel.Cancel();
        Assert.Equal(cancel.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting)).CancellationToken);
        Assert.Null(await this.second.TryAcquireAsync(this.name));
        await held.DisposeAsync();
        Assert.ThrowsAny<OperationCanceledException>(() => this.second.CreateLock(this.name).TryAcquire(default, cancel.Token));
        await using var next = await this.second.AcquireAsync(this.name, Limit);
    }

    [Fact]
    public void BadArgumentsThrowAtOnce()
    {
        Assert.Throws<ArgumentNullException>(() => this.first.CreateLock(null!));
        Assert.Throws<ArgumentOutOfRangeException>(() => this.first.CreateSemaphore(this.name, 0));
        Assert.Throws<ArgumentOutOfRangeException>(() => { _ = this.first.TryAcquireAsync(this.name, -Limit).AsTask(); });
    }

    [Fact]
    public void ASemaphoreAdmitsItsCount()
    {
        var (mine, theirs) = (this.first.CreateSemaphore(this.name, 2), this.second.CreateSemaphore(this.name, 2));
        using var one = mine.Acquire(Limit);
        var two = theirs.Acquire(Limit);
        Assert.Null(mine.TryAcquire(Brief));
        two.Dispose();
        using var three = mine.Acquire(Limit);
        var huge = this.first.CreateSemaphore(this.name + "+", int.MaxValue);
        using var permit = huge.Acquire(Limit);
        Assert.Equal(int.MaxValue, huge.MaxCount);
    }

    [Fact]
    public async Task ReadersShareALockAndAWriterHasItAlone()
    {
        var (mine, theirs) = (this.first.CreateReaderWriterLock(this.name), this.second.CreateReaderWriterLock(this.name));
        using (mine.AcquireReadLock(Limit))
        await using (await theirs.AcquireReadLockAsync(Limit))
        {
            Assert.Null(await theirs.TryAcquireWriteLockAsync(Brief));
        }
        using var writing = mine.AcquireWriteLock(Limit);
        Assert.Null(theirs.TryAcquireReadLock(Brief));
        Assert.Null(await this.second.TryAcquireAsync(this.name));
    }

    [Fact]
    public async Task ConcurrentHoldersLoseNoUpdateAndHaveGrowingTokens()
    {
        var tokens = new List<long>();
        await Task.WhenAll(Enumerable.Range(0, 500).Select(async number =>
        {
            await using var held = await (number % 2 == 0 ? this.first : this.second).AcquireAsync(this.name, Limit);
            var before = tokens;
            await Task.Yield();
            tokens = [.. before, held.FencingToken!.Value];
        }));
        Assert.Equal(500, tokens.Count);
        Assert.Equal(tokens.Distinct().Order(), tokens);
    }

    [Fact]
    public async Task DisposalIsNoLoss()
    {
        var held = await this.first.AcquireAsync(this.name);
        var lost = held.HandleLostToken;
        Assert.True(held.RemainingValidity > TimeSpan.Zero);
        await held.DisposeAsync();
        await Task.Delay(Brief);
        Assert.Equal((false, TimeSpan.Zero), (lost.IsCancellationRequested, held.RemainingValidity));
        Assert.Throws<ObjectDisposedException>(() => held.HandleLostToken);
    }

    [Fact]
    public async Task AForgottenHandleKeepsItsLockUntilTheProviderIsDisposed()
    {
        var lost = this.Forget();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        Assert.Null(await this.second.TryAcquireAsync(this.name, 5 * Brief));
        Assert.False(lost.IsCancellationRequested);
        this.first.Dispose();
        await using var next = await this.second.AcquireAsync(this.name, TimeSpan.FromSeconds(5));
        Assert.True(lost.IsCancellationRequested);
    }

    [Fact]
    public async Task DisposingTheProviderEndsItsLocksAndWaits()
    {
        using var held = await this.first.AcquireAsync(this.name);
        var lost = held.HandleLostToken;
        var waiting = this.first.AcquireAsync(this.name).AsTask();
        this.first.Dispose();
        Assert.True(lost.IsCancellationRequested);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        Assert.Throws<ObjectDisposedException>(() => this.first.CreateLock("other").TryAcquire());
        await using var next = await this.second.AcquireAsync(this.name, TimeSpan.FromSeconds(5));
    }

    [Fact]
    public void EveryStringNamesALockOfItsOwn()
    {
        string[] names = ["", " ", "a", "A", "a\0", "a\0b", "ä", "a\u0308", "\ud800", "\ud801", "\ufffd", "{x}", "redlock:guard",
            new('x', 1024), new('x', 1025), new('x', 100_000)];
        var held = names.Select(each => this.first.CreateLock(each).TryAcquire()).ToList();
        Assert.DoesNotContain(null, held);
        Assert.All(names, each => Assert.Null(this.second.CreateLock(each).TryAcquire()));
        held.ForEach(each => each!.Dispose());
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private CancellationToken Forget() => this.first.AcquireLock(this.name).HandleLostToken;
}

public sealed class InMemoryContract() : Contract(new InMemoryLocks { Fencing = true }.CreateProvider);

public sealed class RealContract() : Contract(() => new(new QuorumLockOptions { Nodes = { RealNodes.Urls }, Fencing = true }));
