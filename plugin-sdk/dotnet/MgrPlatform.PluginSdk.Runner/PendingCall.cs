using System.Text.Json;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>A request that waits for the host's response.</summary>
/// <param name="read">Takes what the caller needs from the result. If it is null, the caller gets the result itself.</param>
internal sealed class PendingCall(Func<JsonElement, object?>? read)
    : TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously)
{
    public bool KeepsResult => read is null;

    public void Complete(JsonElement result)
    {
        try
        {
            TrySetResult(read is null ? result : read(result));
        }
        catch (Exception error) when (error is FormatException or InvalidOperationException or OutOfMemoryException)
        {
            TrySetException(error);
        }
    }
}
