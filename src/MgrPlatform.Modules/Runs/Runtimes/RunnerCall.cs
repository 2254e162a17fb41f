using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes;

/// <summary>A request to a module, in progress or completed.</summary>
/// <param name="Reply">The result. It may still come after <paramref name="Cancel"/>: a module need not be able to stop.</param>
/// <param name="Cancel">Notifies the module that the caller has stopped waiting.</param>
public sealed record RunnerCall(Task<JsonElement> Reply, Action Cancel)
{
    /// <summary>The runner had exited before the call, so it is safe to repeat. A reply that fails at once does not show that.</summary>
    public bool IsUnsent { get; init; }

    /// <summary>Completes <see cref="Reply"/> without a result, for a cancelled call that will get no response.</summary>
    public Action Forget { get; init; } = static () => { };

    /// <summary>If set, it replaces <see cref="Cancel"/> for a request to a mounted application.</summary>
    internal Action? CancelInApplication { get; init; }

    /// <summary>Once <see cref="Reply"/> has succeeded, returns the body next to it, if any. The caller disposes that.</summary>
    internal Func<MessageBody?>? ReadBody { get; init; }

    /// <summary>Cancels a call whose result is no longer needed. If that still arrives, its stream is cancelled too.</summary>
    internal void Abandon()
    {
        Cancel();
        _ = Reply.ContinueWith(_ => ReadBody?.Invoke()?.Dispose(), TaskScheduler.Default);
    }

    /// <summary>Waits for the response. If the token is cancelled first, notifies the module and throws.</summary>
    public async Task<JsonElement> WaitAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await Reply.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            Cancel();
            throw;
        }
    }
}
