using Microsoft.Extensions.DependencyInjection;

namespace QuorumLock.Tests;

/// <summary>The servers come from REDLOCK_NODES, which test_dotnet.py sets.</summary>
public sealed class ConfigFile : IDisposable
{
    private readonly string path = Path.GetTempFileName();

    public void Dispose() => File.Delete(this.path);

    [Fact]
    public async Task TheFileAndTheEnvironmentConfigureTheProvider()
    {
        File.WriteAllText(this.path, "prefix = shop:\nttl = 8s\ncolor = never\n");
        using var resolver = new ServiceCollection().AddQuorumLock("", options => options.LoadConfig(this.path)).BuildServiceProvider();
        await using var held = await resolver.GetRequiredService<QuorumLockProvider>().AcquireAsync("configured");
        Assert.True(held.RemainingValidity < TimeSpan.FromSeconds(8));

        using var samePrefix = new QuorumLockProvider(new QuorumLockOptions { Nodes = { RealNodes.Urls }, Settings = { ["prefix"] = "shop:" } });
        Assert.Null(await samePrefix.TryAcquireAsync("configured"));
        var overridden = new QuorumLockOptions { Settings = { ["prefix"] = "other:" } };
        overridden.LoadConfig(this.path);
        using var otherPrefix = new QuorumLockProvider(overridden);
        await using var second = await otherPrefix.TryAcquireAsync("configured");
        Assert.NotNull(second);
    }

    [Fact]
    public void AVariableThatWasSetInsideTheProcessIsReadOrRefused()
    {
        var options = new QuorumLockOptions();
        options.LoadConfig(this.path);
        Environment.SetEnvironmentVariable("REDLOCK_MAX_TTL", "soon");
        try
        {
            var error = Assert.Throws<QuorumLockException>(() => new QuorumLockProvider(options));
            Assert.Contains("REDLOCK_MAX_TTL", error.Message, StringComparison.Ordinal);
        }
        finally
        {
            Environment.SetEnvironmentVariable("REDLOCK_MAX_TTL", null);
        }
    }

    [Fact]
    public void ADirectoryThatWasSetInsideTheProcessIsRefusedUnlessTheFileIsNamed()
    {
        QuorumLockOptions searching = new(), naming = new();
        searching.LoadConfig();
        naming.LoadConfig(this.path);
        var before = Environment.GetEnvironmentVariable("XDG_CONFIG_HOME");
        Environment.SetEnvironmentVariable("XDG_CONFIG_HOME", this.path + ".d");
        try
        {
            using var provider = new QuorumLockProvider(naming);
            var error = Record.Exception(() => new QuorumLockProvider(searching).Dispose());
            Assert.Equal(!OperatingSystem.IsWindows(), error?.Message.Contains("XDG_CONFIG_HOME", StringComparison.Ordinal) ?? false);
        }
        finally
        {
            Environment.SetEnvironmentVariable("XDG_CONFIG_HOME", before);
        }
    }

    [Theory]
    [InlineData("max_ttl = 30s", ":1: unknown setting 'max_ttl'")]
    [InlineData("ttl = 500ms", "1 s")]
    public void AMistakeStopsTheProvider(string line, string fact)
    {
        File.WriteAllText(this.path, line);
        var options = new QuorumLockOptions();
        options.LoadConfig(this.path);
        var error = Assert.Throws<QuorumLockException>(() => new QuorumLockProvider(options));
        Assert.Equal(QuorumLockError.Invalid, error.Error);
        Assert.Contains(fact, error.Message, StringComparison.Ordinal);
    }
}
