namespace QuorumLock.Internal;

/// <summary>Notices the loss of any lock that an async method, or the work that it starts, has acquired.</summary>
internal sealed class LossScope
{
    private static readonly AsyncLocal<LossScope> Ambient = new();
    private volatile bool hasLoss;

    public static LossScope? Current => Ambient.Value;

    public bool HasLoss => this.hasLoss;

    /// <summary>The scope ends with the calling async method.</summary>
    public static LossScope Begin() => Ambient.Value = new();

    public void NoteLoss() => this.hasLoss = true;
}
