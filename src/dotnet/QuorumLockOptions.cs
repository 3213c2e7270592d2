namespace QuorumLock;

/// <summary>The settings of a <see cref="QuorumLockProvider"/>.</summary>
public sealed class QuorumLockOptions
{
    /// <summary>The independent Redis servers, usually three or five. Each entry is a StackExchange.Redis connection string,
    /// a URL such as <c>rediss://user:password@host</c>, or a list of URLs.</summary>
    public IList<string> Nodes { get; } = [];

    /// <summary>How long a lock outlives a holder that dies. Locks are extended while their holder runs. At least 1 s;
    /// by default 10 s, or more if a Sentinel failover would end such a lease.</summary>
    public TimeSpan? Ttl { get; set; }

    /// <summary>The longest <see cref="Ttl"/> of any client of these servers, which must all agree on it; by default 30 s.
    /// A server that is new, or has lost its data, grants nothing for this long.</summary>
    public TimeSpan? MaxTtl { get; set; }

    /// <summary>How long a call without a timeout waits for servers that hang; by default three quarters of the TTL.</summary>
    public TimeSpan? TryTimeout { get; set; }

    /// <summary>For how long the host's start waits until the servers grant locks; by default not at all. New servers need
    /// <see cref="MaxTtl"/>, so a minute is a good choice. After this time, the host logs an error and starts anyway. If it is
    /// stopped meanwhile, its start throws <see cref="OperationCanceledException"/>.</summary>
    public TimeSpan WaitAtStartup { get; set; }

    /// <summary>Whether handles have a <see cref="QuorumLockHandle.FencingToken"/>. That costs the servers more time.</summary>
    public bool Fencing { get; set; }

    /// <summary>Further settings of the native library, such as <c>prefix</c>, <c>password_file</c> or
    /// <c>tls.ca_file</c>.</summary>
    public IDictionary<string, string> Settings { get; } = new Dictionary<string, string>();

    internal Func<string, CancellationToken, ValueTask<QuorumLockCredentials>>? Credentials { get; private set; }

    internal bool IsRegistered { get; set; }

    internal bool UsesConfig { get; private set; }

    internal string? ConfigFile { get; private set; }

    /// <summary>Makes the provider read the redlock CLI's configuration file and <c>REDLOCK_</c> environment variables.
    /// The other options override them.</summary>
    /// <param name="file">By default the file that the CLI would read, if there is one.</param>
    public void LoadConfig(string? file = null) => (this.UsesConfig, this.ConfigFile) = (true, file);

    /// <summary>Gets short-lived passwords, such as Entra ID tokens, for the servers whose connection string has none.</summary>
    /// <param name="callback">Gets a server's <c>host:port</c>, and has 8 s. It is called again before the password expires,
    /// and when a server refuses it.</param>
    public void UseCredentials(Func<string, CancellationToken, ValueTask<QuorumLockCredentials>> callback) =>
        this.Credentials = callback ?? throw new ArgumentNullException(nameof(callback));
}
