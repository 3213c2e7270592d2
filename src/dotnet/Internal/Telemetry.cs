using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace QuorumLock.Internal;

/// <summary>Metrics and traces. Only traces have lock names, since their number is unbounded.</summary>
internal static class Telemetry
{
    private const string Name = "QuorumLock";
    private static readonly ActivitySource Source = new(Name);
    private static readonly Meter Meter = new(Name);
    private static readonly Histogram<double> Acquisitions =
        CreateDuration("quorumlock.acquire.duration", "Time until a call for a lock ends");

    private static readonly Histogram<double> Holds =
        CreateDuration("quorumlock.hold.duration", "Time from a grant until its handle is disposed");

    private static readonly UpDownCounter<long> Held = Meter.CreateUpDownCounter<long>("quorumlock.held", "{lock}", "Open handles");
    private static readonly Counter<long> Losses = Meter.CreateCounter<long>("quorumlock.lost", "{lock}", "Holders that must stop");

    public static void Released(LockRequest request, TimeSpan held)
    {
        if (!request.IsProbe)
        {
            Held.Add(-1, ModeOf(request));
            Holds.Record(held.TotalSeconds, ModeOf(request));
        }
    }

    public static void Lost(LockRequest request, LossCause cause) => Losses.Add(1, ModeOf(request), new("cause", cause.ToString()));

    // OpenTelemetry's default buckets suit milliseconds, so the histogram recommends its own.
    private static Histogram<double> CreateDuration(string name, string description) =>
        Meter.CreateHistogram<double>(name, "s", description, advice: new()
        {
            HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000],
        });

    private static KeyValuePair<string, object?> ModeOf(LockRequest request) => new("mode", Enum.GetName(request.Mode));

    public readonly struct Call(LockRequest request) : IDisposable
    {
        private readonly long began = Stopwatch.GetTimestamp();
        private readonly Activity? span = request.IsProbe ? null : Source.StartActivity("quorumlock.acquire", ActivityKind.Client);

        public void End(bool isGranted, Exception? error)
        {
            if (request.IsProbe)
            {
                return;
            }
            var outcome = error switch
            {
                null => isGranted ? "Granted" : "Contended",
                QuorumLockException failure => failure.Error.ToString(),
                _ => "Cancelled",
            };
            Acquisitions.Record(Stopwatch.GetElapsedTime(this.began).TotalSeconds, ModeOf(request), new("outcome", outcome));
            if (isGranted)
            {
                Held.Add(1, ModeOf(request));
            }

            this.span?.SetTag("name", request.Label).SetTag("mode", ModeOf(request).Value).SetTag("outcome", outcome);
            if (error is QuorumLockException)
            {
                this.span?.SetStatus(ActivityStatusCode.Error, error.Message);
            }
        }

        public void Dispose() => this.span?.Dispose();
    }
}
