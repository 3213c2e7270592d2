// RedLock.net behind the line protocol of bench/README.md, in the mode `times`. Each line that it reads is a number of locks
// for each worker to take and release.
using System.Diagnostics;
using System.Text.Json;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using StackExchange.Redis;

var options = new Dictionary<string, string>
{
    ["workers"] = "1", ["prefix"] = "k", ["ttl"] = "10000", ["warm"] = "50", ["ports"] = "", ["node"] = "",
};
for (var i = 0; i + 1 < args.Length; i += 2)
{
    options[args[i][2..]] = args[i + 1];
}
// `--node` is the path of a Unix socket, and replaces the ports.
var places = options["node"] != "" ? [$"!{options["node"]}"] : options["ports"].Split(',').Select(port => $"127.0.0.1:{port}");
var servers = new List<RedLockMultiplexer>();
foreach (var place in places)
{
    servers.Add(new RedLockMultiplexer(await ConnectionMultiplexer.ConnectAsync(place)));
}
using var factory = RedLockFactory.Create(servers);
var ttl = TimeSpan.FromMilliseconds(double.Parse(options["ttl"]));

await RunAsync(1, int.Parse(options["warm"]));
Console.WriteLine("READY");
while (Console.ReadLine() is { } line)
{
    Console.WriteLine(await RunAsync(int.Parse(options["workers"]), int.Parse(line)));
}

async Task<List<(double Acquire, double Release)>> WorkAsync(string name, int pairs)
{
    var times = new List<(double, double)>();
    for (var i = 0; i < pairs; ++i)
    {
        var one = Stopwatch.StartNew();
        var taken = await factory.CreateLockAsync(name, ttl);
        var acquire = one.Elapsed.TotalMicroseconds;
        if (taken.IsAcquired)
        {
            await taken.DisposeAsync();
            times.Add((Math.Round(acquire, 1), Math.Round(one.Elapsed.TotalMicroseconds - acquire, 1)));
        }
    }
    return times;
}

async Task<string> RunAsync(int workers, int pairs)
{
    using var process = Process.GetCurrentProcess();
    var processor = process.TotalProcessorTime;
    var whole = Stopwatch.StartNew();
    var each = await Task.WhenAll(Enumerable.Range(0, workers).Select(i => WorkAsync(options["prefix"] + i, pairs)));
    var times = each.SelectMany(some => some).ToList();
    process.Refresh();
    return JsonSerializer.Serialize(new
    {
        ops = times.Count,
        failed = workers * pairs - times.Count,
        errors = 0,
        overlaps = 0,
        acquire_us = times.Select(one => one.Acquire),
        release_us = times.Select(one => one.Release),
        wall_us = whole.Elapsed.TotalMicroseconds,
        cpu_us = (process.TotalProcessorTime - processor).TotalMicroseconds,
    });
}
