using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace QuorumLock.Internal;

/// <summary>Writes to the application's logger, which may block or throw, without delaying the threads that serve locks.</summary>
internal sealed partial class Log(ILogger? logger)
{
    private readonly ConcurrentQueue<Action> pending = new();
    private readonly ConcurrentDictionary<string, bool> warned = new();

    public void Write(LogLevel level, string line)
    {
        if (logger is not null)
        {
            this.Post(() => Line(logger, level, line, null));
        }
    }

    /// <summary>For a mistake in the application, which must show even without a logger.</summary>
    public void WarnOnce(string topic, string line)
    {
        if (!this.warned.TryAdd(topic, true))
        {
            return;
        }
        if (logger is null)
        {
            Console.Error.WriteLine($"QuorumLock: {line}");
        }
        this.Write(LogLevel.Warning, line);
    }

    public void Loss(LockRequest request, LossCause cause) => this.Post(() =>
    {
        Telemetry.Lost(request, cause); // first, since the logger may block or throw
        if (logger is not null)
        {
            LockEnded(logger, request.Label, cause switch
            {
                LossCause.Closed => "was lost, because its provider was disposed",
                LossCause.Shutdown => "is still in use at shutdown; it is kept until its handle is disposed or the process ends",
                _ when request.Limits.MaxHold > 0 => "was lost, because it reached its maxHold or could not be extended",
                _ => "was lost, because its lease could not be extended or was gone from the servers",
            });
        }
    });

    /// <summary>The lock now blocks others for good, so this must show even without a logger.</summary>
    public void Leak(LockRequest request) => this.Post(() =>
    {
        var line = $"The handle of the lock '{request.Label}' was garbage-collected without being disposed, so the lock stays " +
            "held until its provider is disposed or the process exits; keep the handle in a `using` variable";
        if (logger is null)
        {
            Console.Error.WriteLine($"QuorumLock: {line}");
            return;
        }
        Line(logger, LogLevel.Error, line, null);
    });

    /// <summary>Writes the pending lines on this thread, as before the logger is disposed.</summary>
    public void Flush()
    {
        while (this.pending.TryDequeue(out var write))
        {
            try
            {
                write();
            }
            catch (Exception)
            {
                // There is nowhere to report a failure of the logger.
            }
        }
    }

    [LoggerMessage(EventName = "Log", Message = "{Line}")]
    public static partial void Line(ILogger logger, LogLevel level, string line, Exception? error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The lock '{Name}' {Outcome}")]
    private static partial void LockEnded(ILogger logger, string name, string outcome);

    private void Post(Action write)
    {
        this.pending.Enqueue(write);
        _ = Task.Run(this.Flush);
    }
}
