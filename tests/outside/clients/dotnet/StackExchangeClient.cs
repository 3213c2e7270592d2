using StackExchange.Redis;

namespace AgentClients;

/// <summary>StackExchange.Redis alone, with its LockTake, LockExtend and LockRelease.</summary>
internal sealed class StackExchangeClient(IDatabase server) : IClient
{
    private sealed record Held(string Name, string Value);

    public string Key(string name) => name;

    public async Task<object?> LockAsync(string name, TimeSpan ttl, TimeSpan wait)
    {
        var end = DateTime.UtcNow + wait;
        var held = new Held(name, Guid.NewGuid().ToString());
        while (!await server.LockTakeAsync(name, held.Value, IClient.OrUsual(ttl)))
        {
            if (DateTime.UtcNow >= end)
            {
                return null;
            }
            await Task.Delay(30);
        }
        return held;
    }

    public async Task<bool?> ExtendAsync(object held, TimeSpan ttl) =>
        held is Held one && await server.LockExtendAsync(one.Name, one.Value, IClient.OrUsual(ttl));

    public async Task<bool> ReleaseAsync(object held) =>
        held is Held one && await server.LockReleaseAsync(one.Name, one.Value);
}
