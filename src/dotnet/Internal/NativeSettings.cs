using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace QuorumLock.Internal;

/// <summary>Turns the options into those of the C interface, and reports any that cannot take effect.</summary>
internal sealed class NativeSettings
{
    /// <summary>By their numbers in the C interface.</summary>
    public static readonly (string Name, LogLevel Level)[] Levels =
        [("trace", LogLevel.Trace), ("info", LogLevel.Information), ("warning", LogLevel.Warning), ("error", LogLevel.Error)];

    public static readonly TimeSpan MinTtl = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan DefaultTtl = TimeSpan.FromSeconds(10);

    private const int ProbeTimeoutMs = 2000;
    private const int MinLastTryMs = 500;
    private readonly Log log;
    private readonly long tryTimeoutMs;
    private readonly bool hasFencing;
    private TimeSpan maxTtl;
    private long shortestTtlMs;

    public NativeSettings(QuorumLockOptions options, ILogger? logger, Log log)
    {
        // The keys of a configuration ignore case. These come first, because an error names a setting by its position.
        var settings = options.Settings.Select(each => KeyValuePair.Create(each.Key.ToLowerInvariant(), each.Value)).ToList();
        var given = settings.ToLookup(each => each.Key, each => each.Value);
        if (options.Nodes.Count == 0 && !given.Contains("nodes") && !options.UsesConfig)
        {
            throw new QuorumLockException(
                QuorumLockError.Invalid,
                "QuorumLock has no servers. Pass a connection string to AddQuorumLock(), fill QuorumLockOptions.Nodes, or call LoadConfig().");
        }
        if (options.Nodes.Any(node => node is null))
        {
            throw new QuorumLockException(QuorumLockError.Invalid, "An entry of QuorumLockOptions.Nodes is null; expected a connection string.");
        }
        var place = settings.TakeWhile(each => each.Key != "nodes").Count(); // Nodes precedes any further servers
        settings.InsertRange(place, options.Nodes.Select(node => KeyValuePair.Create("nodes", WithEndpointFirst(node))));
        foreach (var (name, option, time) in new[] { ("default_ttl", "Ttl", options.Ttl), ("max_ttl", "MaxTtl", options.MaxTtl) })
        {
            if (time < MinTtl || given.Contains(name))
            {
                throw new QuorumLockException(QuorumLockError.Invalid, $"Set {name} through QuorumLockOptions.{option}, to at least 1 s.");
            }
            if (time is not null)
            {
                settings.Add(new(name, string.Create(CultureInfo.InvariantCulture, $"{(long)time.Value.TotalMilliseconds}ms")));
            }
        }
        if (logger is not null && !given.Contains("log_level"))
        {
            settings.Add(new("log_level", Array.Find(Levels, each => logger.IsEnabled(each.Level)).Name ?? "error"));
        }
        if (options.Credentials is not null)
        {
            settings.Add(new("credentials", "true"));
        }
        this.Pairs = [.. settings.SelectMany(each => new[] { each.Key, each.Value })];
        if (given["prefix"].LastOrDefault()?.StartsWith(LockNames.Reserved, StringComparison.Ordinal) == true)
        {
            throw new QuorumLockException(
                QuorumLockError.Invalid,
                $"The prefix '{LockNames.Reserved}' is reserved, so RedLock.net's keys cannot be shared. {LockNames.MigrationAdvice}.");
        }

        (this.log, this.Credentials, this.hasFencing) = (log, options.Credentials, options.Fencing);
        this.tryTimeoutMs = (long)Math.Ceiling(Math.Max(options.TryTimeout?.TotalMilliseconds ?? 0, 0));
    }

    public string[] Pairs { get; }

    public bool HasPrefix { get; private set; }

    public Func<string, CancellationToken, ValueTask<QuorumLockCredentials>>? Credentials { get; }

    /// <summary>Takes the values in effect from the manager, since they may come from the configuration file.</summary>
    public void ReadBack(ulong manager, QuorumLockOptions options)
    {
        string Text(string name) => Native.GetSetting(manager, name) == Native.Ok ? Native.Message : "";
        TimeSpan? Time(string name) =>
            Text(name) is [.. var count, 'm', 's'] ? TimeSpan.FromMilliseconds(long.Parse(count, CultureInfo.InvariantCulture)) : null;
        (this.HasPrefix, this.maxTtl) = (Text("prefix") != "", Time("max_ttl")!.Value);
        this.shortestTtlMs = (long)new[] { Time("default_ttl") ?? DefaultTtl, this.maxTtl }.Min().TotalMilliseconds;
        if (this.shortestTtlMs < MinTtl.TotalMilliseconds)
        {
            throw new QuorumLockException(QuorumLockError.Invalid, "The configured ttl or max-ttl is shorter than 1 s, the minimum in .NET.");
        }
        this.WarnAboutTimes(options);
    }

    /// <summary>An event comes too late for the holder, since the lock may be free by then. So a loss is signalled this long
    /// before the lease ends, unless it is extended first.</summary>
    public long MarginMsOf(LockRequest request)
    {
        var maxHold = request.Limits.MaxHold > 0 ? request.Limits.MaxHold : long.MaxValue;
        return Math.Clamp(Math.Min(this.TtlMsOf(request), maxHold) / 10, 100, 500);
    }

    public Native.Options OptionsOf(LockRequest request)
    {
        this.WarnIfCapped(TimeSpan.FromMilliseconds(request.Limits.Ttl));
        var tryTimeout = request.IsProbe ? ProbeTimeoutMs : this.tryTimeoutMs;
        if (request.WaitedMs > 0)
        {
            var whole = tryTimeout > 0 ? tryTimeout : this.TtlMsOf(request) * 3 / 4;
            tryTimeout = Math.Max(whole - request.WaitedMs, Math.Min(whole, MinLastTryMs));
        }
        return new()
        {
            Size = (uint)Unsafe.SizeOf<Native.Options>(),
            Mode = request.Mode,
            Permits = request.Permits,
            Fencing = this.hasFencing && !request.IsProbe ? 1 : 0,
            TryTimeout = tryTimeout,
            Ttl = request.Limits.Ttl > 0 ? this.TtlMsOf(request) : 0,
            MinValidity = 2 * this.MarginMsOf(request),
            MinHold = request.Limits.MinHold,
            MaxHold = request.Limits.MaxHold,
        };
    }

    private long TtlMsOf(LockRequest request) =>
        request.Limits.Ttl > 0 ? Math.Min(request.Limits.Ttl, (long)this.maxTtl.TotalMilliseconds) : this.shortestTtlMs;

    private void WarnIfCapped(TimeSpan? ttl)
    {
        if (ttl > this.maxTtl)
        {
            this.log.WarnOnce("capped", $"The Ttl {ttl} is reduced to the MaxTtl {this.maxTtl}. Locks are extended until they are disposed.");
        }
    }

    private void WarnAboutTimes(QuorumLockOptions options)
    {
        this.WarnIfCapped(options.Ttl);
        if (this.tryTimeoutMs > this.shortestTtlMs * 3 / 4 || options.TryTimeout < TimeSpan.Zero)
        {
            this.log.WarnOnce("try", $"The TryTimeout {options.TryTimeout} is replaced by three quarters of the Ttl.");
        }
        foreach (var (name, time) in new[] { ("MaxTtl", options.MaxTtl), ("WaitAtStartup", options.WaitAtStartup) })
        {
            if (time is { Days: > 0 and var days })
            {
                this.log.WarnOnce(name, $"{name} is {days} days, so a new server may block the application for that long. " +
                    $"In a configuration, a plain number means days; for seconds, write \"{TimeSpan.FromSeconds(days)}\".");
            }
        }
        if (options.WaitAtStartup != TimeSpan.Zero && !options.IsRegistered)
        {
            this.log.WarnOnce("startup", "WaitAtStartup has no effect without AddQuorumLock().");
        }
    }

    // StackExchange.Redis accepts its options in any order, but the native library would take a leading one for a database's.
    private static string WithEndpointFirst(string node) => node.Split(',')[0].Split('=') is [var name, _, ..] && name.Trim().All(char.IsAsciiLetter)
        ? string.Join(',', node.Split(',').OrderBy(part => part.Contains('=')))
        : node;
}
