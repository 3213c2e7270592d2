using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace QuorumLock.Tests;

public sealed class Registration
{
    [Fact]
    public async Task TestsReplaceTheServersAndInjectFailures()
    {
        var servers = new InMemoryLocks();
        var services = new ServiceCollection().AddLogging().AddQuorumLock(RealNodes.Urls).AddQuorumLock(servers);
        services.AddHealthChecks().AddQuorumLock();
        using var resolver = services.BuildServiceProvider();
        var locks = resolver.GetRequiredService<QuorumLockProvider>();
        Assert.Same(locks, Assert.Single(resolver.GetServices<IDistributedLockProvider>()));
        Assert.Same(locks, resolver.GetService<IDistributedSemaphoreProvider>());
        Assert.Same(locks, resolver.GetService<IDistributedReaderWriterLockProvider>());
        var health = resolver.GetRequiredService<HealthCheckService>();
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync()).Status);
        servers.Failure = QuorumLockError.NoQuorum;
        Assert.Equal(QuorumLockError.NoQuorum, Assert.Throws<QuorumLockException>(() => locks.TryAcquireLock("a")).Error);
        Assert.Equal(HealthStatus.Unhealthy, (await health.CheckHealthAsync()).Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task LocksInMemoryKeepTheApplicationsFencingAndTtl(bool usesOptionsPattern)
    {
        static void Configure(QuorumLockOptions options) => (options.Fencing, options.Ttl) = (true, TimeSpan.FromSeconds(25));
        var services = new ServiceCollection();
        _ = usesOptionsPattern ? services.AddQuorumLock("").Configure<QuorumLockOptions>(Configure) : services.AddQuorumLock("", Configure);
        services.AddOptions<QuorumLockOptions>().Validate(options => options.Nodes.Count > 0);
        using var resolver = services.AddQuorumLock(new InMemoryLocks()).BuildServiceProvider();
        using var held = await resolver.GetRequiredService<QuorumLockProvider>().AcquireAsync("a");
        Assert.Equal((1, TimeSpan.FromSeconds(25)), (held.FencingToken, held.RemainingValidity));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TheFencingOfATestOverridesTheApplications(bool fencing)
    {
        var services = new ServiceCollection().AddQuorumLock("", options => options.Fencing = !fencing);
        using var resolver = services.AddQuorumLock(new InMemoryLocks { Fencing = fencing }).BuildServiceProvider();
        using var held = await resolver.GetRequiredService<QuorumLockProvider>().AcquireAsync("a");
        Assert.Equal(fencing, held.FencingToken is not null);
    }

    [Fact]
    public async Task LocksInMemoryWorkWithoutTheApplicationsSecrets()
    {
        var lines = new Lines();
        var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(lines));
        services.AddQuorumLock("", _ => throw new KeyNotFoundException("Vault:Url"));
        using var resolver = services.AddQuorumLock(new InMemoryLocks()).BuildServiceProvider();
        using var held = await resolver.GetRequiredService<QuorumLockProvider>().AcquireAsync("a");
        await lines.UntilAsync("Vault:Url");
    }

    [Fact]
    public void ANullArgumentSelectsTheServersOfTheOptions()
    {
        var services = new ServiceCollection().Configure<QuorumLockOptions>(options => options.Nodes.Add(RealNodes.Urls));
        using var resolver = services.AddQuorumLock(null!).BuildServiceProvider();
        using var rival = new QuorumLockProvider(RealNodes.Urls);
        var name = Guid.NewGuid().ToString();
        using var held = resolver.GetRequiredService<QuorumLockProvider>().AcquireLock(name);
        Assert.Null(rival.TryAcquireLock(name));
    }

    [Theory]
    [InlineData(typeof(IDistributedLockProvider), true)]
    [InlineData(typeof(IDistributedSemaphoreProvider), false)]
    [InlineData(typeof(IDistributedReaderWriterLockProvider), true)]
    [InlineData(typeof(object), false)] // the application's own alias
    public async Task TheProviderIsDisposedAfterItsUsers(Type alias, bool isAsync)
    {
        var services = new ServiceCollection().AddQuorumLock(new InMemoryLocks()).AddSingleton<Ledger>();
        var resolver = services.AddSingleton<object>(each => each.GetRequiredService<QuorumLockProvider>()).BuildServiceProvider();
        var ledger = resolver.GetRequiredService<Ledger>();
        var locks = (QuorumLockProvider)resolver.GetRequiredService(alias);
        await (isAsync ? resolver.DisposeAsync().AsTask() : Task.Run(resolver.Dispose));
        Assert.True(ledger.IsWritten);
        Assert.Throws<ObjectDisposedException>(() => locks.TryAcquireLock("a"));
    }

    [Fact]
    public void TheApplicationMayDisposeARegisteredProvider()
    {
        using var resolver = new ServiceCollection().AddQuorumLock(new InMemoryLocks()).BuildServiceProvider();
        var locks = resolver.GetRequiredService<IDistributedLockProvider>();
        resolver.GetRequiredService<QuorumLockProvider>().Dispose();
        Assert.Throws<ObjectDisposedException>(() => locks.TryAcquireLock("a"));
    }

    [Fact]
    public async Task AServerThatIsDownIsLoggedWithoutItsPassword()
    {
        var lines = new Lines();
        var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(lines));
        using var resolver = services.AddQuorumLock("unix://:s3cret@/nonexistent/redis.sock").BuildServiceProvider();
        var error = Assert.Throws<QuorumLockException>(() => resolver.GetRequiredService<IDistributedLockProvider>().TryAcquireLock("a"));
        var logged = await lines.UntilAsync("/nonexistent/redis.sock");
        Assert.Equal(QuorumLockError.NoQuorum, error.Error);
        Assert.DoesNotContain("s3cret", logged + error.Message);
    }

    [Fact]
    public void AMissingConnectionStringStopsTheHost()
    {
        using var resolver = new ServiceCollection().AddQuorumLock(nodes: null).BuildServiceProvider();
        Assert.Contains("AddQuorumLock", Assert.Throws<QuorumLockException>(resolver.GetServices<IHostedService>).Message);
    }

    [Fact]
    public void AConnectionStringMayBeginWithAnOption()
    {
        var options = new QuorumLockOptions();
        Array.ForEach(RealNodes.Urls.Split(','), url => options.Nodes.Add($"abortConnect=false,{new Uri(url).Authority},ssl=false"));
        using var locks = new QuorumLockProvider(options);
        using var held = locks.TryAcquireLock(Guid.NewGuid().ToString());
        Assert.Null(Assert.IsType<QuorumLockHandle>(held).FencingToken);
    }

    [Fact]
    public void AnotherMaxTtlIsRefusedWithTheRemedy()
    {
        using var locks = new QuorumLockProvider(new QuorumLockOptions { Nodes = { RealNodes.Urls }, MaxTtl = TimeSpan.FromSeconds(2) });
        Assert.Contains("--reconfigure", Assert.Throws<QuorumLockException>(() => locks.TryAcquireLock("a")).Message);
    }

    [Theory]
    [InlineData("", "prefix", "a")]
    [InlineData("http://host", "prefix", "a")]
    [InlineData("unix:///nonexistent", "prefx", "a")]
    [InlineData("unix:///nonexistent", "max_ttl", "1ms")]
    public void WrongSettingsAreRefused(string nodes, string setting, string value)
    {
        var options = new QuorumLockOptions { Nodes = { nodes }, Settings = { [setting] = value } };
        Assert.Equal(QuorumLockError.Invalid, Assert.Throws<QuorumLockException>(() => new QuorumLockProvider(options)).Error);
    }

    private sealed class Ledger(QuorumLockProvider locks) : IDisposable
    {
        public bool IsWritten { get; private set; }

        public void Dispose()
        {
            using var held = locks.AcquireLock("ledger");
            this.IsWritten = true;
        }
    }
}
