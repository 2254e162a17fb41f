using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>A request that waits for a runner's response.</summary>
/// <param name="isRoute">
/// The reading thread itself then runs the continuation, which passes the response on. A switch to another thread would cost more.
/// </param>
internal sealed class PendingReply(bool isRoute)
    : TaskCompletionSource<JsonElement>(isRoute ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously)
{
    public bool IsRoute => isRoute;

    /// <summary>Set before the result, if that came in a frame.</summary>
    public MessageBody? Body { get; set; }

    /// <summary>Never runs the continuation on this thread, so the caller may hold a lock.</summary>
    public void Fail(Exception error) => _ = isRoute ? ThreadPool.QueueUserWorkItem(_ => TrySetException(error)) : TrySetException(error);
}
