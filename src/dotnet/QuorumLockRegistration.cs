using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using QuorumLock;
using QuorumLock.Internal;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers the locks and their health check.</summary>
public static class QuorumLockRegistration
{
    /// <summary>Registers a <see cref="QuorumLockProvider"/> as itself and as the providers of DistributedLock, in place of
    /// any earlier ones.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="nodes">A connection string or a list of URLs; see <see cref="QuorumLockOptions.Nodes"/>.</param>
    /// <param name="configure">Changes further settings, after <c>Configure&lt;QuorumLockOptions&gt;</c>.</param>
    public static IServiceCollection AddQuorumLock(
        this IServiceCollection services, string? nodes, Action<QuorumLockOptions>? configure = null) =>
        Register(services.RemoveAll<Arguments>().AddSingleton(new Arguments(nodes, configure)), resolver =>
        {
            var options = ReadOptions(resolver, resolver.GetServices<IValidateOptions<QuorumLockOptions>>());
            return new(options, LoggerOf(resolver))
            {
                WaitAtStartup = options.WaitAtStartup,
                HostStopping = resolver.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default,
            };
        });

    /// <summary>Registers locks that need no servers, for tests, in place of any earlier ones. They keep the
    /// application's <see cref="QuorumLockOptions.Fencing"/> and <see cref="QuorumLockOptions.Ttl"/>.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="locks">Lets the test inject failures. C# selects this overload for <c>AddQuorumLock(null)</c>, so null
    /// means the servers of <c>Configure&lt;QuorumLockOptions&gt;</c>.</param>
    public static IServiceCollection AddQuorumLock(this IServiceCollection services, InMemoryLocks? locks) => locks is null
        ? services.AddQuorumLock(nodes: null)
        : Register(services, resolver => locks.CreateProvider(ReadOptionsForTest(resolver)));

    /// <summary>Adds a check that is healthy if the servers grant a lock within 2 s.</summary>
    /// <param name="checks">The application's health checks.</param>
    /// <param name="name">The name in reports.</param>
    /// <param name="failureStatus">The status otherwise; by default unhealthy.</param>
    /// <param name="tags">For selecting checks, such as those for readiness.</param>
    public static IHealthChecksBuilder AddQuorumLock(
        this IHealthChecksBuilder checks,
        string name = "quorum-lock",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null) =>
        checks.Add(new(name, resolver => new HealthCheck(resolver.GetRequiredService<QuorumLockProvider>()), failureStatus, tags));

    private static ILogger? LoggerOf(IServiceProvider resolver) => resolver.GetService<ILoggerFactory>()?.CreateLogger<QuorumLockProvider>();

    // A test host may lack the servers and secrets that the application's callbacks and validators expect.
    private static QuorumLockOptions ReadOptionsForTest(IServiceProvider resolver)
    {
        try
        {
            return ReadOptions(resolver, []);
        }
        catch (Exception error)
        {
            if (LoggerOf(resolver) is { } logger)
            {
                Log.Line(logger, LogLevel.Warning, "InMemoryLocks ignores the QuorumLockOptions, because configuring them failed.", error);
            }
            return new();
        }
    }

    private static QuorumLockOptions ReadOptions(IServiceProvider resolver, IEnumerable<IValidateOptions<QuorumLockOptions>> validators)
    {
        var (nodes, configure) = resolver.GetService<Arguments>() ?? new(null, null);
        var arguments = new ConfigureOptions<QuorumLockOptions>(options =>
        {
            List<string> configured = [.. options.Nodes];
            options.Nodes.Clear();
            if (!string.IsNullOrWhiteSpace(nodes))
            {
                options.Nodes.Add(nodes);
            }
            configure?.Invoke(options);
            configured.FindAll(node => !options.Nodes.Contains(node)).ForEach(options.Nodes.Add); // both may bind one section
            options.IsRegistered = true;
        });
        return new OptionsFactory<QuorumLockOptions>(
            resolver.GetServices<IConfigureOptions<QuorumLockOptions>>().Append(arguments),
            resolver.GetServices<IPostConfigureOptions<QuorumLockOptions>>(),
            validators).Create(Options.Options.DefaultName);
    }

    private static IServiceCollection Register(IServiceCollection services, Func<IServiceProvider, QuorumLockProvider> create)
    {
        services.RemoveAll<ProviderOwner>().AddSingleton(resolver => new ProviderOwner(resolver, create(resolver)));
        services.RemoveAll<QuorumLockProvider>().AddSingleton(resolver => resolver.GetRequiredService<ProviderOwner>().Locks);
        services.AddHostedService(resolver => new EarlyStart(resolver.GetRequiredService<QuorumLockProvider>(), LoggerOf(resolver)));
        foreach (var type in (Type[])[
            typeof(IDistributedLockProvider), typeof(IDistributedSemaphoreProvider), typeof(IDistributedReaderWriterLockProvider)])
        {
            services.RemoveAll(type).AddSingleton(type, resolver => resolver.GetRequiredService<QuorumLockProvider>());
        }
        return services;
    }

    // These are not registered as options, since a later AddQuorumLock() for servers replaces them.
    private sealed record Arguments(string? Nodes, Action<QuorumLockOptions>? Configure);
}
