// Works under locks in Quartz, Hangfire, Kestrel and a leader. Like most jobs, the first three ignore their tokens.
using System.Diagnostics;
using Hangfire;
using Medallion.Threading;
using Medallion.Threading.Redis;
using Quartz;
using QuorumLock;
using StackExchange.Redis;

var builder = WebApplication.CreateBuilder(args);
var (services, redis) = (builder.Services, builder.Configuration["Redis"]!);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
if (builder.Configuration.GetValue<bool>("Old"))
{
    services.AddSingleton<IDistributedLockProvider>(new RedisDistributedSynchronizationProvider(ConnectionMultiplexer.Connect(redis).GetDatabase()));
    services.AddHostedService<OldLeader>();
}
else
{
    services.AddQuorumLock(redis, options => (options.Settings["prefix"], options.WaitAtStartup) = ("", TimeSpan.FromMinutes(1)));
    services.AddHostedService<Leader>();
}
services.AddQuartz(quartz => quartz.ScheduleJob<Work>(trigger => trigger.WithSimpleSchedule(each => each.WithInterval(TimeSpan.FromSeconds(1)).RepeatForever())));
services.AddQuartzHostedService().AddTransient<Work>();
services.AddHangfire(hangfire => hangfire.UseInMemoryStorage()).AddHangfireServer(server => server.ShutdownTimeout = Work.Step);

// The host gives up on work that takes longer than this.
services.Configure<HostOptions>(host => host.ShutdownTimeout = Work.Step);
var app = builder.Build();
app.MapGet("/", () => "ready");
app.MapPost("/", (Work work, IBackgroundJobClient jobs) =>
{
    jobs.Enqueue<Work>(job => job.RunAsync("hangfire"));
    return work.RunAsync("kestrel");
});
try
{
    app.Run();
}
catch (Exception error) when (error is OperationCanceledException or AggregateException)
{
    Console.WriteLine(error.Message); // the shutdown has timed out
}
Thread.Sleep(1500); // stands for flushing logs

public sealed class Work(IDistributedLockProvider locks) : IJob
{
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(20);

    public static async Task WriteAsync(string name, int steps, CancellationToken cancel)
    {
        var run = Guid.NewGuid();
        for (var step = 0; step < steps; step++)
        {
            Console.WriteLine($"WRITE {name} {Stopwatch.GetTimestamp()} {run}");
            await Task.Delay(Step, cancel);
        }
    }

    public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken) => await this.RunAsync("quartz");

    public async Task RunAsync(string name)
    {
        await using var held = await locks.TryAcquireLockAsync(name, TimeSpan.FromSeconds(2));
        await WriteAsync(name, held is null ? 0 : 100, default);
    }
}

internal sealed class Leader(QuorumLockProvider locks) : QuorumLockLeader(locks, "leader")
{
    protected override Task LeadAsync(QuorumLockHandle held, CancellationToken cancel) => Work.WriteAsync("leader", int.MaxValue, cancel);
}

internal sealed class OldLeader(IDistributedLockProvider locks) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stop)
    {
        await using var held = await locks.AcquireLockAsync("leader", cancellationToken: stop);
        await Work.WriteAsync("leader", int.MaxValue, stop);
    }
}
