// A shop in several instances. REDIS names the server with the locks: redlock agent, or with LOCKS=redis a plain Redis.
using OrderService;
using OrderService.Locks;
using StackExchange.Redis;

var builder = WebApplication.CreateBuilder(args);
var redis = builder.Configuration["REDIS"] ?? "127.0.0.1:6380";
var database = builder.Configuration["DATABASE"] ?? "shop.db";

builder.Services.AddSingleton<IConnectionMultiplexer>(ConnectionMultiplexer.Connect($"{redis},abortConnect=false"));
builder.Services.AddSingleton(
    typeof(IDistributedLockService), builder.Configuration["LOCKS"] == "redis" ? typeof(RedisLockService) : typeof(AgentLockService));
builder.Services.AddSingleton(new Shop(database));
builder.Services.AddSingleton<PaymentProvider>();
builder.Services.AddControllers();

var app = builder.Build();
app.MapControllers();
app.Run();
