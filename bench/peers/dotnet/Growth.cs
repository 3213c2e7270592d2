// The driver of `bench/run growth` for the NuGet package. It executes the steps that harness/growth/features.py describes.
using System.Runtime.InteropServices;
using QuorumLock;

static class Growth
{
    public static async Task RunAsync(string library, string urls)
    {
        NativeLibrary.SetDllImportResolver(typeof(QuorumLockProvider).Assembly, (_, _, _) => NativeLibrary.Load(library));
        using var locks = new QuorumLockProvider(urls);
        var fenced = new Lazy<QuorumLockProvider>(() => new(new QuorumLockOptions { Nodes = { urls }, Fencing = true }));
        IAsyncDisposable[] held = [];

        async Task<IAsyncDisposable> AcquireAsync(string call) => call.Split('/', ',') switch
        {
            ["lock", var name] => await locks.AcquireAsync(name),
            ["lock", .. var names] => await locks.AcquireAllAsync(names),
            ["fenced", var name] => await fenced.Value.AcquireAsync(name),
            ["leader", var name] => await new Leader(fenced.Value, name).ElectAsync(),
            ["shared", var name] => await locks.CreateReaderWriterLock(name).AcquireReadLockAsync(),
            [var kind, var name] => await locks.CreateSemaphore(name, int.Parse(kind["permit".Length..])).AcquireAsync(),
            _ => throw new ArgumentException(call),
        };

        async Task PassAsync(string call) => await (await AcquireAsync(call)).DisposeAsync();

        while (Console.ReadLine()?.Split(' ') is [var verb, .. var calls])
        {
            switch (verb)
            {
                case "each":
                    foreach (var call in calls)
                    {
                        await PassAsync(call);
                    }
                    break;
                case "pass":
                    await Task.WhenAll(calls.Select(PassAsync));
                    break;
                case "hold":
                    held = await Task.WhenAll(calls.Select(AcquireAsync));
                    break;
                case "free":
                    await Task.WhenAll(held.Select(one => one.DisposeAsync().AsTask()));
                    break;
                default:
                    throw new ArgumentException(verb);
            }
            Console.WriteLine("DONE");
        }
    }

    sealed class Leader(QuorumLockProvider locks, string name) : QuorumLockLeader(locks, name), IAsyncDisposable
    {
        readonly TaskCompletionSource elected = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task<Leader> ElectAsync()
        {
            await StartAsync(CancellationToken.None);
            await elected.Task;
            return this;
        }

        public async ValueTask DisposeAsync() => await StopAsync(CancellationToken.None);

        protected override Task LeadAsync(QuorumLockHandle held, CancellationToken cancellationToken)
        {
            elected.TrySetResult();
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }
}
