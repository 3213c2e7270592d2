using System.Runtime.CompilerServices;

namespace QuorumLock.Internal;

/// <summary>Cancels a token at once, and lets another thread run its callbacks later. CancelAsync() takes the same two steps, but
/// leaves the second to the thread pool, which may starve. The steps are private to .NET, so they are tested before use.</summary>
internal static class SplitCancellation
{
    private static readonly bool IsSupported = Works();

    /// <summary>Runs no callback. If it returns true, the caller owes <see cref="RunCallbacks"/>.</summary>
    public static bool TryMark(CancellationTokenSource source) => IsSupported && TransitionToCancellationRequested(source);

    public static void RunCallbacks(CancellationTokenSource source) => ExecuteCallbackHandlers(source, throwOnFirstException: false);

    private static bool Works()
    {
        using var source = new CancellationTokenSource();
        var hasRun = false;
        source.Token.Register(() => hasRun = true);
        try
        {
            var isMarked = TransitionToCancellationRequested(source) && source.IsCancellationRequested && !hasRun;
            RunCallbacks(source);
            return isMarked && hasRun;
        }
        catch (MissingMemberException)
        {
            return false;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool TransitionToCancellationRequested(CancellationTokenSource source);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void ExecuteCallbackHandlers(CancellationTokenSource source, bool throwOnFirstException);
}
