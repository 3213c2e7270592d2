using System.Text;
using System.Threading.Channels;
using Medallion.Threading;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace QuorumLock.Tests;

public sealed class Hosting
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private readonly HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
    private readonly Lines lines = new();
    private readonly string name = Guid.NewGuid().ToString();

    public Hosting() => this.builder.Logging.AddProvider(this.lines);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AStoppedHostKeepsALockUntilItsHandleIsDisposed(bool isRegisteredByHand)
    {
        var services = this.builder.Services;
        _ = isRegisteredByHand ? services.AddSingleton(_ => new QuorumLockProvider(RealNodes.Urls)) : services.AddQuorumLock(RealNodes.Urls);
        using var rival = new QuorumLockProvider(RealNodes.Urls);
        var host = this.builder.Build();
        var locks = host.Services.GetRequiredService<QuorumLockProvider>();
        var held = await locks.With(ttl: TimeSpan.FromSeconds(2)).AcquireAsync(this.name);
        var (lost, waiter) = (held.HandleLostToken, locks.AcquireAsync(this.name).AsTask());

        host.Dispose();
        Assert.True(lost.IsCancellationRequested);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiter);
        Assert.Null(await rival.TryAcquireAsync(this.name, TimeSpan.FromSeconds(4)));
        held.Dispose();
        Assert.NotNull(await rival.TryAcquireAsync(this.name, TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public async Task TheOptionsPatternTakesEffect()
    {
        var json = Json("""{"Fencing": true, "Settings": {"Prefix": "shop:", "strict_order": true}}""");
        this.builder.Services.AddQuorumLock(RealNodes.Urls).Configure<QuorumLockOptions>(json);
        using var host = this.builder.Build();
        using var held = await host.Services.GetRequiredService<QuorumLockProvider>().AcquireAsync(this.name);
        using var rival = new QuorumLockProvider(new QuorumLockOptions { Nodes = { RealNodes.Urls }, Settings = { ["prefix"] = "shop:" } });
        Assert.NotNull(held.FencingToken);
        Assert.Null(rival.TryAcquireLock(this.name));
    }

    [Theory]
    [InlineData("""{"Ttl": "00:05:00"}""", "Ttl 00:05:00")]
    [InlineData("""{"MaxTtl": 2}""", "00:00:02")]
    [InlineData("""{"TryTimeout": "00:01:00"}""", "TryTimeout")]
    [InlineData("""{"WaitAtStartup": "00:00:00.3"}""", "WaitAtStartup")]
    public async Task ASettingThatMissesItsPurposeIsReported(string json, string fact)
    {
        this.builder.Services.AddQuorumLock("unix:///nonexistent", Json(json).Bind);
        using var host = this.builder.Build();
        await host.StartAsync();
        await this.lines.UntilAsync(fact);
    }

    [Theory]
    [InlineData("""{"Prefix": ""}""", "'Prefix'")]
    [InlineData("""{"Settings": {"tls": {"ca_file": "ca.pem"}}}""", "ErrorOnUnknownConfiguration")]
    [InlineData("""{"Settings": {"prefx": ""}}""", "setting 1 ")]
    [InlineData("""{"Nodes": "unix:///other"}""", "Nodes")]
    [InlineData("""{"Nodes": [null]}""", "QuorumLockOptions.Nodes")]
    public async Task AMisplacedSettingStopsTheStart(string json, string fact)
    {
        this.builder.Services.AddQuorumLock("unix:///nonexistent")
            .Configure<QuorumLockOptions>(Json(json), binder => binder.ErrorOnUnknownConfiguration = true);
        using var host = this.builder.Build();
        Assert.Contains(fact, (await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync())).Message);
    }

    [Fact]
    public async Task TheStartWaitsForTheServers()
    {
        using var relays = new RealNodes { Delay = Limit };
        this.builder.Services.AddQuorumLock(relays.RelayedUrls, options => options.WaitAtStartup = Limit);
        using var host = this.builder.Build();
        var start = host.StartAsync();
        await this.lines.UntilAsync("The start waits");
        Assert.False(start.IsCompleted);
        relays.Delay = TimeSpan.Zero;
        await start;
        using var held = host.Services.GetRequiredService<QuorumLockProvider>().TryAcquireLock(this.name);
        Assert.NotNull(held);
    }

    [Fact]
    public async Task ALeaderCampaignsAgainAfterAnOutageAndALoss()
    {
        var servers = new InMemoryLocks { Failure = QuorumLockError.NoQuorum };
        using var leader = new Leader(servers.CreateProvider(), this.lines);
        await leader.StartAsync(default);
        await this.lines.UntilAsync("'outbox'");
        servers.Failure = null;
        var first = await leader.NextTermAsync();
        servers.Lose("outbox");
        var second = await leader.NextTermAsync();

        Assert.Equal((true, false), (first.IsCancellationRequested, second.IsCancellationRequested));
        Assert.Null(servers.CreateProvider().TryAcquireLock("outbox"));
        await leader.StopAsync(default);
        Assert.NotNull(servers.CreateProvider().TryAcquireLock("outbox"));
    }

    [Fact]
    public async Task ABlockedCallbackOfItsHandleDoesNotKeepALeaderWorking()
    {
        var servers = new InMemoryLocks();
        var cleanup = new TaskCompletionSource();
        using var leader = new Leader(servers.CreateProvider(), this.lines) { OnLoss = () => cleanup.Task.Wait(Limit) };
        await leader.StartAsync(default);
        var term = await leader.NextTermAsync();
        servers.Lose("outbox");
        Assert.True(term.IsCancellationRequested);
        cleanup.SetResult();
    }

    private static IConfiguration Json(string text) =>
        new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(text))).Build();

    private sealed class Leader(QuorumLockProvider locks, ILogger logger) : QuorumLockLeader(locks, "outbox", logger)
    {
        private readonly Channel<CancellationToken> terms = Channel.CreateUnbounded<CancellationToken>();

        public Action OnLoss { get; init; } = () => { };

        public Task<CancellationToken> NextTermAsync() => this.terms.Reader.ReadAsync().AsTask().WaitAsync(Limit);

        protected override Task LeadAsync(QuorumLockHandle held, CancellationToken cancellationToken)
        {
            held.HandleLostToken.Register(this.OnLoss);
            this.terms.Writer.TryWrite(cancellationToken);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }
}
