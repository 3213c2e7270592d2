// LockTake of StackExchange.Redis 3. The argument is the port.
using AgentClients;
using StackExchange.Redis;

var server = (await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{args[0]}")).GetDatabase();
await new Orders(new StackExchangeClient(server), server).ServeAsync();
