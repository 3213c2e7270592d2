using Medallion.Threading;
using Medallion.Threading.Redis;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using StackExchange.Redis;

namespace QuorumLock.Tests;

/// <summary>The ways in docs/use/dotnet.md to switch from another library without downtime.</summary>
public sealed class Migration : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);
    private readonly List<ConnectionMultiplexer> servers =
        [.. RealNodes.Urls.Split(',').Select(url => ConnectionMultiplexer.Connect(new Uri(url).Authority))];

    private readonly Lines lines = new();
    private readonly string name = Guid.NewGuid().ToString();

    public void Dispose() => this.servers.ForEach(server => server.Dispose());

    [Fact]
    public void AnEmptyPrefixExcludesDistributedLockAndSetNx()
    {
        using var locks = this.WithPrefix("");
        var databases = this.servers.ConvertAll(server => server.GetDatabase());
        var old = new RedisDistributedLock(this.name, databases);
        using (old.Acquire())
        {
            Assert.Null(locks.TryAcquireLock(this.name));
        }
        using (locks.AcquireLock(this.name, Limit))
        {
            Assert.Null(old.TryAcquire());
            Assert.InRange(databases.Count(each => each.LockTake(this.name, "old", Limit)), 0, databases.Count / 2);
        }
        databases.ForEach(each => each.LockTake(this.name + 1, "old", Limit));
        Assert.Null(locks.TryAcquireLock(this.name + 1));
    }

    [Fact]
    public async Task WithoutTheQueueOldInstancesGetABusyLock()
    {
        QuorumLockProvider Instance() =>
            new(new QuorumLockOptions { Nodes = { RealNodes.Urls }, Settings = { ["prefix"] = "", ["waiting_line"] = "false" } });
        using QuorumLockProvider first = Instance(), second = Instance();
        using var stop = new CancellationTokenSource();
        async Task WorkAsync(QuorumLockProvider locks)
        {
            for (; !stop.IsCancellationRequested; await Task.Delay(50))
            {
                await using var held = await locks.AcquireAsync(this.name);
                await Task.Delay(100);
            }
        }

        var workers = Task.WhenAll(WorkAsync(first), WorkAsync(second));
        var old = new RedisDistributedLock(this.name, this.servers.ConvertAll(server => server.GetDatabase()));
        for (var turn = 0; turn < 3; turn++)
        {
            await Task.Delay(500);
            await using var held = await old.AcquireAsync(3 * Limit);
        }
        await stop.CancelAsync();
        await workers;
    }

    [Fact]
    public void RedLockNetNeedsAVersionThatTakesBothLocks()
    {
        Assert.Contains("RedLock.net", Assert.Throws<QuorumLockException>(() => this.WithPrefix("redlock:")).Message);
        using var old = RedLockFactory.Create(this.servers.ConvertAll(server => new RedLockMultiplexer(server)));
        using QuorumLockProvider between = new(RealNodes.Urls), last = new(RealNodes.Urls);
        using var first = old.CreateLock(this.name, Limit);
        using var second = between.AcquireLock(this.name, TimeSpan.Zero);
        Assert.Equal((true, false), (first.IsAcquired, old.CreateLock(this.name, Limit).IsAcquired));
        Assert.Null(last.TryAcquireLock(this.name));
    }

    [Theory]
    [InlineData("reserved", "sha256:")]
    [InlineData("long", "sha256:")]
    [InlineData("semaphore", "Semaphores")]
    [InlineData("writer", "reader-writer")]
    public async Task ALockThatExcludesNoOtherLibraryIsReported(string kind, string fact)
    {
        using var locks = this.WithPrefix("");
        using var held = kind switch
        {
            "reserved" => locks.AcquireLock("redlock:" + this.name),
            "long" => locks.AcquireLock(this.name.PadRight(2000)),
            "semaphore" => locks.AcquireSemaphore(this.name, 2),
            _ => locks.AcquireWriteLock(this.name),
        };
        await this.lines.UntilAsync(fact);
    }

    private QuorumLockProvider WithPrefix(string prefix) =>
        new(new() { Nodes = { RealNodes.Urls }, Settings = { ["prefix"] = prefix } }, this.lines);
}
