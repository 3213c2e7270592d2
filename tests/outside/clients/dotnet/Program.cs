// Clients from NuGet, each with its own way to lock. test_clients.py says what the lines on standard input and output mean.
using System.Text.Json;
using AgentClients;
using StackExchange.Redis;

var connection = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{args[1]},abortConnect=false");
var server = connection.GetDatabase();
IClient client = args[0] switch
{
    "stackexchange" => new StackExchangeClient(server),
    "redlocknet" => new RedLockNetClient(connection),
    "distributedlock" => new DistributedLockClient(server),
    _ => throw new ArgumentException($"unknown client: {args[0]}"),
};
var held = new Dictionary<string, object>();

while (Console.ReadLine() is { } line)
{
    using var order = JsonDocument.Parse(line);
    string answer;
    try
    {
        answer = JsonSerializer.Serialize(new { result = await AnswerAsync(order.RootElement) });
    }
    catch (RedisException error)
    {
        answer = JsonSerializer.Serialize(new { error = error.Message });
    }
    Console.WriteLine(answer);
}

static TimeSpan Time(JsonElement order, string what) => TimeSpan.FromMilliseconds(order.GetProperty(what).GetDouble());

async Task<object?> AnswerAsync(JsonElement order)
{
    var name = order.GetProperty("name").GetString()!;
    switch (order.GetProperty("do").GetString())
    {
        case "key":
            return client.Key(name);
        case "lock":
            var taken = await client.LockAsync(name, Time(order, "ttl"), Time(order, "wait"));
            if (taken is not null)
            {
                held[name] = taken;
            }
            return taken is not null;
        case "extend":
            return await client.ExtendAsync(held[name], Time(order, "ttl"));
        case "release":
            return await client.ReleaseAsync(held[name]);
        case "release_other":
            return await server.LockReleaseAsync(client.Key(name), "somebody else");
        case "count":
            return await CountAsync(name, order.GetProperty("file").GetString()!, order.GetProperty("times").GetInt32(),
                Time(order, "ttl"));
        default:
            throw new ArgumentException(order.ToString());
    }
}

async Task<bool> CountAsync(string name, string file, int times, TimeSpan ttl)
{
    for (var i = 0; i < times; ++i)
    {
        if (await client.LockAsync(name, ttl, TimeSpan.FromMinutes(1)) is not { } taken)
        {
            return false;
        }
        var number = int.Parse(await File.ReadAllTextAsync(file));
        await Task.Delay(1);
        await File.WriteAllTextAsync(file, (number + 1).ToString());
        await client.ReleaseAsync(taken);
    }
    return true;
}
