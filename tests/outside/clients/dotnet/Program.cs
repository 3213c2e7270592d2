// Clients from NuGet, each with its own way to lock. The arguments are the client and the port.
using AgentClients;
using StackExchange.Redis;

var address = $"127.0.0.1:{args[1]}";
var connection = await ConnectionMultiplexer.ConnectAsync(address);
var server = connection.GetDatabase();
IClient client = args[0] switch
{
    "stackexchange" => new StackExchangeClient(server),
    "redlocknet" => new RedLockNetClient(connection),
    "distributedlock" or "semaphore" or "reader" or "writer" => new DistributedLockClient(server, args[0]),
    "freeredis" => new FreeRedisClient(address),
    "csredis" => new CSRedisCoreClient(address),
    "fusioncache" => new FusionCacheClient(address),
    _ => throw new ArgumentException($"unknown client: {args[0]}"),
};
await new Orders(client, server).ServeAsync();
