using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using QuorumLock.Internal;

namespace QuorumLock;

/// <summary>A hosted service that runs on one instance at a time. It campaigns again after a loss or an outage.
/// <see cref="QuorumLockError.Invalid"/> ends it only at its first attempt; later, a single server may be the cause.</summary>
/// <param name="locks">The application's provider.</param>
/// <param name="name">The lock that the leader holds.</param>
/// <param name="logger">Gets the errors after which the service campaigns again; by default the provider's logger.</param>
public abstract class QuorumLockLeader(QuorumLockProvider locks, string name, ILogger? logger = null) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Does the leader's work. The lock is released only after this has ended. If it returns or throws before it was
    /// cancelled, the service ends like any <see cref="BackgroundService"/>, and another instance takes over. But a
    /// <see cref="QuorumLockException"/> only ends its term, as does any exception after it has lost a lock that it acquired.</summary>
    /// <param name="held">For its fencing token. Do not dispose it.</param>
    /// <param name="cancellationToken">Is cancelled if the lock is lost or the host stops.</param>
    protected abstract Task LeadAsync(QuorumLockHandle held, CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (var isFirst = true; !stoppingToken.IsCancellationRequested; isFirst = false)
        {
            QuorumLockHandle? held = null;
            try
            {
                // The first attempt does not wait, or a standby would take an error days later for one of its start.
                var attempt = locks.TryAcquireAsync(name, isFirst ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, stoppingToken);

                // The work must not run inside the host's start.
                held = await attempt.AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                if (held is not null && await this.ServeTermAsync(held, stoppingToken).ConfigureAwait(false))
                {
                    return;
                }
            }
            catch (QuorumLockException error) when (error.Error != QuorumLockError.Invalid || !isFirst || held is not null)
            {
                this.Report(error);
                await Task.Delay(Pause, stoppingToken).ConfigureAwait(false);
            }
        }
    }

    // Returns whether the work is complete.
    private async Task<bool> ServeTermAsync(QuorumLockHandle held, CancellationToken stopping)
    {
        await using var release = held.ConfigureAwait(false);
        var term = held.BeginTerm();
        using var link = stopping.Register(term.Cancel);
        var otherLocks = LossScope.Begin(); // an outage may end them before the leader's own
        bool IsOver() => term.IsCancellationRequested || held.RemainingValidity == TimeSpan.Zero;
        try
        {
            term.Token.ThrowIfCancellationRequested();
            await this.LeadAsync(held, term.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (IsOver() || otherLocks.HasLoss)
        {
            this.Report(error); // database drivers throw their own exceptions when they are cancelled
            if (!IsOver())
            {
                this.Warn($"This instance campaigns again for '{name}', because its work has lost another lock.", null);
            }
            return false;
        }
        return !IsOver();
    }

    private void Report(Exception error)
    {
        if (error is not OperationCanceledException)
        {
            this.Warn($"This instance does not lead '{name}'.", error);
        }
    }

    private void Warn(string line, Exception? error)
    {
        if ((logger ?? locks.Logger) is { } target)
        {
            Log.Line(target, LogLevel.Warning, line, error);
        }
    }
}
