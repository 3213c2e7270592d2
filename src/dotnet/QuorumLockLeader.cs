using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using QuorumLock.Internal;

namespace QuorumLock;

/// <summary>A hosted service that runs on one instance at a time. It campaigns again after a loss or an outage.</summary>
/// <param name="locks">The application's provider.</param>
/// <param name="name">The lock that the leader holds.</param>
/// <param name="logger">Gets the errors after which the service campaigns again.</param>
public abstract class QuorumLockLeader(QuorumLockProvider locks, string name, ILogger? logger = null) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Does the leader's work. The lock is released only after this has ended. If it returns or throws before it was
    /// cancelled, the service ends like any <see cref="BackgroundService"/>, and another instance takes over. But a
    /// <see cref="QuorumLockException"/> of an outage only ends its term.</summary>
    /// <param name="held">For its fencing token. Do not dispose it.</param>
    /// <param name="cancellationToken">Is cancelled if the lock is lost or the host stops.</param>
    protected abstract Task LeadAsync(QuorumLockHandle held, CancellationToken cancellationToken);

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                if (await this.ServeTermAsync(stoppingToken).ConfigureAwait(false))
                {
                    return;
                }
            }
            catch (QuorumLockException error) when (error.Error != QuorumLockError.Invalid)
            {
                this.Report(error);
                await Task.Delay(Pause, stoppingToken).ConfigureAwait(false);
            }
        }
    }

    // Returns whether the work is complete.
    private async Task<bool> ServeTermAsync(CancellationToken stopping)
    {
        // The work must not run inside the host's start.
        var held = await locks.AcquireAsync(name, null, stopping).AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await using var release = held.ConfigureAwait(false);
        var term = held.BeginTerm();
        using var link = stopping.Register(term.Cancel);
        bool IsOver() => term.IsCancellationRequested || held.RemainingValidity == TimeSpan.Zero;
        try
        {
            term.Token.ThrowIfCancellationRequested();
            await this.LeadAsync(held, term.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (IsOver())
        {
            this.Report(error); // database drivers throw their own exceptions when they are cancelled
        }
        return !IsOver();
    }

    private void Report(Exception error)
    {
        if (logger is not null && error is not OperationCanceledException)
        {
            Log.Line(logger, LogLevel.Warning, $"This instance does not lead '{name}'.", error);
        }
    }
}
