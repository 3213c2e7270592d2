using System.Text.Json;
using StackExchange.Redis;

namespace AgentClients;

/// <summary>Answers the orders of test_clients.py, which says what the lines on standard input and output mean.</summary>
internal sealed class Orders(IClient client, IDatabase server)
{
    private readonly Dictionary<string, object> held = [];

    public async Task ServeAsync()
    {
        var answers = Console.Out;
        Console.SetOut(Console.Error); // CSRedisCore prints when it loses its server
        while (Console.ReadLine() is { } line)
        {
            using var order = JsonDocument.Parse(line);
            string answer;
            try
            {
                answer = JsonSerializer.Serialize(new { result = await this.AnswerAsync(order.RootElement) });
            }
            catch (Exception error) // the libraries have no common type for their errors
            {
                answer = JsonSerializer.Serialize(new { error = error.Message });
            }
            answers.WriteLine(answer);
        }
    }

    private static TimeSpan Time(JsonElement order, string what) =>
        TimeSpan.FromMilliseconds(order.GetProperty(what).GetDouble());

    private async Task<object?> AnswerAsync(JsonElement order)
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
                    this.held[name] = taken;
                }
                return taken is not null;
            case "extend":
                return await client.ExtendAsync(this.held[name], Time(order, "ttl"));
            case "release":
                return await client.ReleaseAsync(this.held[name]);
            case "release_other":
                return await server.LockReleaseAsync(client.Key(name), "somebody else");
            case "count":
                return await this.CountAsync(name, order.GetProperty("file").GetString()!, order.GetProperty("times").GetInt32(),
                    Time(order, "ttl"));
            default:
                throw new ArgumentException(order.ToString());
        }
    }

    private async Task<bool> CountAsync(string name, string file, int times, TimeSpan ttl)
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
}
