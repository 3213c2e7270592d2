using Medallion.Threading;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace QuorumLock.Tests;

/// <summary>Which failures end a leader's term, and which end the service.</summary>
public sealed class Leading
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private readonly InMemoryLocks servers = new();
    private readonly Lines lines = new();

    [Fact]
    public async Task AWrongSettingAtTheFirstAttemptEndsTheService()
    {
        using var locks = new QuorumLockProvider(new QuorumLockOptions { Nodes = { RealNodes.Urls }, MaxTtl = TimeSpan.FromSeconds(2) });
        using var leader = await StartAsync(locks, this.lines, _ => Task.CompletedTask);
        Assert.Equal(QuorumLockError.Invalid, (await Assert.ThrowsAsync<QuorumLockException>(leader.EndAsync)).Error);
    }

    [Fact]
    public async Task AFormerLeaderOutlastsAServerWithOtherSettings()
    {
        using var leader = await StartAsync(this.servers.CreateProvider(), this.lines, term =>
        {
            if (term == 1)
            {
                this.servers.Failure = QuorumLockError.Invalid;
                this.servers.Lose("outbox");
            }
            return Task.CompletedTask;
        });
        await this.lines.UntilAsync("Failure is Invalid");
        this.servers.Failure = null;
        Assert.Equal(2, await leader.EndAsync());
    }

    [Fact]
    public async Task AStandbyWithoutALoggerReportsAndOutlastsAServerWithOtherSettings()
    {
        using var rival = new QuorumLockProvider(RealNodes.Urls);
        using var locks = new QuorumLockProvider(new() { Nodes = { RealNodes.Urls } }, this.lines);
        using var held = await rival.AcquireAsync("outbox");
        using var leader = await StartAsync(locks.With(), null, _ => Task.CompletedTask);
        using var server = await ConnectionMultiplexer.ConnectAsync(new Uri(RealNodes.Urls.Split(',')[0]).Authority);
        var keys = server.GetDatabase();
        Assert.True(SpinWait.SpinUntil(() => keys.KeyExists("redlock:line:lock:outbox"), Limit));
        var mark = keys.StringGet("redlock:guard").ToString();
        try
        {
            keys.StringSet("redlock:guard", mark.Replace(" 30000 ", " 20000 ")); // its max_ttl
            await this.lines.UntilAsync("does not lead 'outbox'");
        }
        finally
        {
            keys.StringSet("redlock:guard", mark);
        }
        await held.DisposeAsync();
        Assert.Equal(1, await leader.EndAsync());
    }

    [Theory]
    [InlineData(typeof(OperationCanceledException))]
    [InlineData(typeof(IOException))] // as from a database driver that is cancelled
    [InlineData(null)] // the work may be complete, and must not run twice
    public async Task AnExceptionAfterTheLossOfASecondLockEndsOnlyTheTerm(Type? reaction)
    {
        using var locks = this.servers.CreateProvider();
        using var leader = await StartAsync(locks, this.lines, async term =>
        {
            await using var tenant = await locks.AcquireAsync("tenant");
            if (term == 1)
            {
                this.servers.Lose("tenant");
                await React(reaction);
            }
        });
        Assert.Equal(reaction is null ? 1 : 2, await leader.EndAsync());
        if (reaction is not null)
        {
            await this.lines.UntilAsync("'outbox'");
        }
    }

    [Theory]
    [InlineData(typeof(OperationCanceledException))] // as from an HTTP timeout
    [InlineData(typeof(IOException))]
    [InlineData(null)]
    public async Task WorkThatEndsByItselfEndsTheServiceDespiteAnUnrelatedLoss(Type? reaction)
    {
        using var locks = this.servers.CreateProvider();
        using var unrelated = locks.AcquireLock("order");
        using var leader = await StartAsync(locks, this.lines, term =>
        {
            this.servers.Lose("order");
            return React(reaction);
        });
        Assert.Equal(reaction, (await Record.ExceptionAsync(leader.EndAsync))?.GetType());
        Assert.Equal(1, leader.Terms);
    }

    private static Task React(Type? error) => error is null ? Task.CompletedTask : throw (Exception)Activator.CreateInstance(error)!;

    private static async Task<Leader> StartAsync(QuorumLockProvider locks, ILogger? logger, Func<int, Task> work)
    {
        var leader = new Leader(locks, logger, work);
        await leader.StartAsync(default);
        return leader;
    }

    private sealed class Leader(QuorumLockProvider locks, ILogger? logger, Func<int, Task> work) : QuorumLockLeader(locks, "outbox", logger)
    {
        public int Terms { get; private set; }

        public async Task<int> EndAsync()
        {
            await this.ExecuteTask!.WaitAsync(Limit);
            return this.Terms;
        }

        protected override Task LeadAsync(QuorumLockHandle held, CancellationToken cancellationToken) => work(++this.Terms);
    }
}
