// The locks for .NET behind the line protocol of bench/README.md, in the modes `times` and `share`, and RedLock.net also in
// `arrive`. `--peer` chooses one, and `--retry` sets the mean delay between the attempts of those that poll.
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Medallion.Threading;
using Medallion.Threading.Redis;
using QuorumLock;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using StackExchange.Redis;

if (args is ["growth", var library, var urls])
{
    await Growth.RunAsync(library, urls);
    return;
}
var options = new Dictionary<string, string>
{
    ["workers"] = "1", ["prefix"] = "k", ["ttl"] = "10000", ["warm"] = "50", ["ports"] = "", ["node"] = "",
    ["mode"] = "times", ["work"] = "0", ["wait"] = "0", ["retry"] = "0", ["local"] = "0", ["peer"] = "redlocknet", ["fencing"] = "0",
};
for (var i = 0; i + 1 < args.Length; i += 2)
{
    options[args[i][2..]] = args[i + 1];
}
// `--node` is the path of a Unix socket, and replaces the ports.
var places = options["node"] != "" ? [$"!{options["node"]}"] : options["ports"].Split(',').Select(port => $"127.0.0.1:{port}");
var servers = new List<RedLockMultiplexer>();
foreach (var place in places.Where(_ => options["peer"] != "quorumlock"))
{
    servers.Add(new RedLockMultiplexer(await ConnectionMultiplexer.ConnectAsync(place)));
}
// The library draws each delay at random, from zero up to `retryDelayMs`.
var retries = options["retry"] == "0" ? null : new RedLockRetryConfiguration(retryDelayMs: 2 * int.Parse(options["retry"]));
using var factory = options["peer"] == "redlocknet" ? RedLockFactory.Create(servers, retries) : null;
var shares = options["mode"] == "share";
using var mutex = options["local"] == "0" ? null : new SemaphoreSlim(1);
var work = TimeSpan.FromMicroseconds(double.Parse(options["work"]));
var ttl = TimeSpan.FromMilliseconds(double.Parse(options["ttl"]));
// A waiting call has no default for the pause after each series of three attempts; 10 ms is the minimum.
var pause = TimeSpan.FromMilliseconds(10);
IDistributedLockProvider? provider = options["peer"] switch
{
    "quorumlock" => new QuorumLockProvider(new QuorumLockOptions
    {
        Nodes = { string.Join(',', places.Select(place => $"redis://{place}")) },
        Fencing = options["fencing"] != "0",
    }),
    "distributedlock" => new RedisDistributedSynchronizationProvider(
        servers.Select(server => server.ConnectionMultiplexer.GetDatabase()),
        retries is null ? null : given => given.BusyWaitSleepTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(retries.RetryDelayMs!.Value))),
    _ => null,
};

await RunAsync($"{options["prefix"]}warm{Environment.ProcessId}", 1, (i, _) => i < int.Parse(options["warm"]));
Console.WriteLine("READY");
while (Console.ReadLine() is { } line)
{
    if (options["mode"] == "arrive")
    {
        // On its own thread, so that a backlog in the thread pool delays neither the arrivals nor the reply.
        var times = line.Split(' ').Select(double.Parse).ToArray();
        await Task.Factory.StartNew(() => Console.WriteLine(Offer(times)), TaskCreationOptions.LongRunning);
        continue;
    }
    var number = int.Parse(line);
    Console.WriteLine(await RunAsync(options["prefix"], int.Parse(options["workers"]), (i, ms) => (shares ? ms : i) < number));
}

// CLOCK_MONOTONIC in microseconds.
static double Now() => Stopwatch.GetTimestamp() * (1e6 / Stopwatch.Frequency);

// These return null if the lock was not granted.
async Task<IAsyncDisposable?> TakeAsync(string name)
{
    if (provider is not null)
    {
        return await provider.TryAcquireLockAsync(name, shares ? TimeSpan.FromMinutes(1) : TimeSpan.Zero);
    }
    var taken = await (shares ? factory!.CreateLockAsync(name, ttl, TimeSpan.FromMinutes(1), pause) : factory!.CreateLockAsync(name, ttl));
    return taken.IsAcquired ? taken : null;
}

async Task<Pair?> PairAsync(string name)
{
    var asked = Now();
    await (mutex?.WaitAsync() ?? Task.CompletedTask);
    var taken = await TakeAsync(name);
    var granted = Now();
    if (taken is null)
    {
        mutex?.Release();
        return null;
    }
    if (work > TimeSpan.Zero)
    {
        Thread.Sleep(work); // Task.Delay is too coarse for a millisecond
    }
    var releasing = Now();
    await taken.DisposeAsync();
    mutex?.Release();
    return new Pair(asked, granted, releasing, Now());
}

// Starts a request at each time but the last, and then returns the grants so far.
string Offer(double[] times)
{
    var wait = TimeSpan.FromMilliseconds(double.Parse(options["wait"]));
    var grants = new ConcurrentQueue<(double Wait, double[] Held)>();
    async Task RequestAsync(double arrived, string name)
    {
        // The library checks `wait` only after every third attempt, but the token ends any delay.
        using var deadline = new CancellationTokenSource(wait);
        await using var taken = await factory!.CreateLockAsync(name, ttl, wait, pause, deadline.Token);
        var granted = Now();
        if (taken.IsAcquired)
        {
            Thread.Sleep(work);
            grants.Enqueue((granted - arrived, [granted, Now()]));
        }
    }
    for (var i = 0; i < times.Length; i++)
    {
        Thread.Sleep((int)Math.Max(0, Math.Ceiling((times[i] - Now()) / 1000)));
        if (i < times.Length - 1)
        {
            var arrived = times[i];
            var name = options["prefix"].EndsWith(':') ? options["prefix"] + i : options["prefix"];
            _ = Task.Run(() => RequestAsync(arrived, name));
        }
    }
    var found = grants.ToArray();
    return JsonSerializer.Serialize(new { acquire_us = found.Select(one => one.Wait), held_us = found.Select(one => one.Held) });
}

// Each worker goes on while `more` accepts the number of its pairs and the elapsed milliseconds.
async Task<string> RunAsync(string prefix, int workers, Func<int, double, bool> more)
{
    using var process = Process.GetCurrentProcess();
    var processor = process.TotalProcessorTime;
    var whole = Stopwatch.StartNew();
    var each = await Task.WhenAll(Enumerable.Range(0, workers).Select(async worker =>
    {
        var name = shares ? prefix : prefix + worker;
        var mine = new List<Pair?>();
        while (more(mine.Count, whole.Elapsed.TotalMilliseconds))
        {
            mine.Add(await PairAsync(name));
        }
        return mine;
    }));
    var pairs = each.SelectMany(some => some).OfType<Pair>().ToList();
    process.Refresh();
    return JsonSerializer.Serialize(new
    {
        ops = pairs.Count,
        failed = each.Sum(some => some.Count) - pairs.Count,
        errors = 0,
        acquire_us = pairs.Select(one => Math.Round(one.Granted - one.Asked, 1)),
        release_us = pairs.Select(one => Math.Round(one.Released - one.Releasing, 1)),
        held_us = pairs.Where(_ => shares).Select(one => new[] { one.Granted, one.Releasing }),
        wall_us = whole.Elapsed.TotalMicroseconds,
        cpu_us = (process.TotalProcessorTime - processor).TotalMicroseconds,
    });
}

internal sealed record Pair(double Asked, double Granted, double Releasing, double Released);
