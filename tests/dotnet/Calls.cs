using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Medallion.Threading;
using StackExchange.Redis;

namespace QuorumLock.Tests;

/// <summary>What the provider offers beyond DistributedLock's interfaces.</summary>
public sealed class Calls
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly InMemoryLocks memory = new();
    private readonly string name = Guid.NewGuid().ToString();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SeveralNamesAreGrantedTogetherOrNotAtAll(bool isReal)
    {
        using QuorumLockProvider locks = this.Create(isReal), rival = this.Create(isReal);
        var both = await locks.AcquireAllAsync([this.name + "ä", this.name + "b"]);
        Assert.Null(await rival.TryAcquireAllAsync([this.name + "c", this.name + "b"]));
        Assert.Null(rival.TryAcquireLock(this.name + "ä"));
        using var other = locks.AcquireLock(this.name + "c", Second);
        var next = rival.AcquireAllAsync([this.name + "b", this.name + "ä"], 5 * Second);
        both.Dispose();
        (await next).Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task LimitsApplyToOneCall(bool isReal)
    {
        using QuorumLockProvider locks = this.Create(isReal), rival = this.Create(isReal);
        using (var held = await locks.With(ttl: 25 * Second, minHold: 2 * Second).AcquireAsync(this.name))
        {
            Assert.InRange(held.RemainingValidity, 20 * Second, 25 * Second);
        }
        Assert.Null(rival.TryAcquireLock(this.name));

        using var hung = locks.With(maxHold: Second).AcquireReadLock(this.name, 5 * Second);
        var lost = hung.HandleLostToken;
        Assert.False(lost.IsCancellationRequested);
        using var next = rival.AcquireLock(this.name, 5 * Second);
        Assert.True(lost.IsCancellationRequested);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void MinHoldMustNotExceedMaxHold(bool isReal)
    {
        using var locks = this.Create(isReal);
        var wrong = locks.With(minHold: 2 * Second, maxHold: Second);
        Assert.Equal(QuorumLockError.Invalid, Assert.Throws<QuorumLockException>(() => wrong.TryAcquireLock(this.name)).Error);
        using var held = wrong.With(maxHold: Timeout.InfiniteTimeSpan).TryAcquireLock(this.name);
        Assert.NotNull(held);
    }

    [Fact]
    public async Task AShortLivedPasswordIsRenewedAndNeverLogged()
    {
        foreach (var url in RealNodes.Urls.Split(','))
        {
            using var server = await ConnectionMultiplexer.ConnectAsync(new Uri(url).Authority);
            server.GetDatabase().Execute("ACL", "SETUSER", "shop", "on", ">s3cret", "~*", "&*", "+@all");
        }
        var (calls, lines) = (new ConcurrentDictionary<string, int>(), new Lines());
        var options = new QuorumLockOptions { Nodes = { RealNodes.Urls } };
        options.UseCredentials((server, _) => calls.AddOrUpdate(server, 1, (_, count) => count + 1) == 2
            ? throw new InvalidDataException("s3cret")
            : new(new QuorumLockCredentials("s3cret") { User = "shop", ExpiresOn = DateTimeOffset.UtcNow + (3 * Second) }));
        using var locks = new QuorumLockProvider(options, lines);
        using var held = await locks.AcquireAsync(this.name, 5 * Second);

        Assert.DoesNotContain("s3cret", await lines.UntilAsync(nameof(InvalidDataException)));
        Assert.True(SpinWait.SpinUntil(() => calls.Values.Min() > 2, 30 * Second));
        Assert.False(held.HandleLostToken.IsCancellationRequested);
        using var first = await ConnectionMultiplexer.ConnectAsync(calls.Keys.First() + ",allowAdmin=true");
        Assert.Contains("user=shop", first.GetDatabase().Execute("CLIENT", "LIST").ToString());
    }

    [Fact]
    public void TracesHaveTheNameButMetricsDoNot()
    {
        var (values, spans) = (new ConcurrentQueue<string>(), new List<Activity>());
        using var metrics = new MeterListener { InstrumentPublished = (instrument, listener) => listener.EnableMeasurementEvents(instrument) };
        metrics.SetMeasurementEventCallback<double>((instrument, _, tags, _) => values.Enqueue(instrument.Name + string.Concat(tags.ToArray())));
        metrics.SetMeasurementEventCallback<long>((instrument, value, tags, _) => values.Enqueue(instrument.Name + string.Concat(tags.ToArray()) + value));
        metrics.Start();
        using var traces = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "QuorumLock",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = spans.Add,
        };
        ActivitySource.AddActivityListener(traces);

        using var locks = this.memory.CreateProvider();
        using (locks.AcquireLock(this.name))
        {
            locks.TryAcquireLock(this.name);
            this.memory.Lose(this.name);
        }

        Assert.True(SpinWait.SpinUntil(() => values.Contains("quorumlock.lost[mode, Exclusive][cause, Expired]1"), 30 * Second));
        Assert.Contains("quorumlock.acquire.duration[mode, Exclusive][outcome, Contended]", values);
        Assert.Contains("quorumlock.held[mode, Exclusive]-1", values);
        Assert.DoesNotContain(this.name, string.Concat(values));
        Assert.Equal([$"{this.name} Granted", $"{this.name} Contended"], spans.Select(span => $"{span.GetTagItem("name")} {span.GetTagItem("outcome")}"));
    }

    private QuorumLockProvider Create(bool isReal) => isReal ? new(RealNodes.Urls) : this.memory.CreateProvider();
}
