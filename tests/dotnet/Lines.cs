using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace QuorumLock.Tests;

internal sealed class Lines : ILoggerProvider, ILogger
{
    private readonly Channel<string> pending = Channel.CreateUnbounded<string>();
    private string logged = "";

    /// <summary>Returns the log once it contains this text.</summary>
    public async Task<string> UntilAsync(string text)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!this.logged.Contains(text))
        {
            this.logged += await this.pending.Reader.ReadAsync(limit.Token) + "\n";
        }
        return this.logged;
    }

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        this.pending.Writer.TryWrite($"{formatter(state, exception)} {exception?.Message}");

    public void Dispose()
    {
    }
}
