namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>
/// Holds back the writes that one thread causes while it forwards several requests or responses of routes. Each runner then gets them in
/// one write, and is woken once. The thread must end the batch before it waits or does other work.
/// </summary>
internal static class WriteBatch
{
    [ThreadStatic]
    private static TaskCompletionSource? _current;

    /// <summary>Completes when this thread's batch ends, and at once if it has none.</summary>
    public static Task Ended => _current?.Task ?? Task.CompletedTask;

    public static void Begin() => _current ??= new TaskCompletionSource();

    public static void End()
    {
        var batch = _current;
        _current = null;
        batch?.SetResult();
    }
}
