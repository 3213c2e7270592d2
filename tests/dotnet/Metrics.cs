using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Medallion.Threading;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace QuorumLock.Tests;

/// <summary>Alerts and dashboards rely on these numbers.</summary>
public sealed class Metrics : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private readonly ConcurrentDictionary<string, Instrument> instruments = new();
    private readonly MeterListener listener = new();
    private readonly Lines lines = new();
    private readonly string name = Guid.NewGuid().ToString();
    private long losses;

    public Metrics()
    {
        this.listener.InstrumentPublished = (instrument, _) =>
        {
            this.instruments[instrument.Name] = instrument;
            if (instrument.Name == "quorumlock.lost")
            {
                this.listener.EnableMeasurementEvents(instrument);
            }
        };

        // Handles of other tests are lost too when their providers are disposed, but with other causes.
        this.listener.SetMeasurementEventCallback<long>((_, count, tags, _) =>
            Interlocked.Add(ref this.losses, tags.ToArray().Contains(new("cause", "Expired")) ? count : 0));
        this.listener.Start();
    }

    public void Dispose() => this.listener.Dispose();

    [Theory]
    [InlineData("quorumlock.acquire.duration")]
    [InlineData("quorumlock.hold.duration")]
    public void EachOrderOfMagnitudeHasItsOwnBucket(string histogram)
    {
        new InMemoryLocks().CreateProvider().AcquireLock(this.name).Dispose();
        var bounds = ((Histogram<double>)this.instruments[histogram]).Advice?.HistogramBucketBoundaries ?? [];
        double[] seconds = [0.0004, 0.004, 0.04, 0.4, 4, 40, 400];
        Assert.Distinct(seconds.Select(time => bounds.Count(bound => bound < time)));
    }

    [Fact]
    public async Task ALossThatOnlyTheReleaseRevealsIsCountedAndLogged()
    {
        using var locks = new QuorumLockProvider(new() { Nodes = { RealNodes.Urls }, Ttl = Limit }, this.lines);
        locks.AcquireLock(this.name + "intact").Dispose();
        var held = locks.AcquireLock(this.name);
        var lost = held.HandleLostToken;
        foreach (var url in RealNodes.Urls.Split(','))
        {
            using var server = await ConnectionMultiplexer.ConnectAsync(new Uri(url).Authority);
            Assert.True(SpinWait.SpinUntil(() => server.GetDatabase().KeyDelete($"lock:{this.name}"), Limit));
        }
        held.Dispose();
        await this.lines.UntilAsync($"'{this.name}' was lost");
        Assert.Equal((1, false), (Interlocked.Read(ref this.losses), lost.IsCancellationRequested));
    }

    [Fact]
    public async Task ALossThatWasSignalledIsNotCountedAgainAtTheRelease()
    {
        using var locks = new QuorumLockProvider(new() { Nodes = { RealNodes.Urls } }, this.lines);
        using (locks.With(maxHold: TimeSpan.FromSeconds(1)).AcquireLock(this.name))
        {
            locks.AcquireLock(this.name, Limit).Dispose();
        }
        using var last = locks.AcquireLock(this.name + "last");
        locks.Dispose();
        await this.lines.UntilAsync($"'{this.name}last' was lost");
        Assert.Equal(1, Interlocked.Read(ref this.losses));
    }

    [Fact]
    public void ALossIsCountedEvenIfTheLoggerThrows()
    {
        using var locks = new QuorumLockProvider(new() { Nodes = { RealNodes.Urls } }, new BrokenLogger());
        using var held = locks.With(maxHold: TimeSpan.FromSeconds(1)).AcquireLock(this.name);
        Assert.True(SpinWait.SpinUntil(() => Interlocked.Read(ref this.losses) == 1, Limit));
    }

    private sealed class BrokenLogger : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            throw new IOException("The disk is full.");
    }
}
