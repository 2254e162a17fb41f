using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>A request that waits for the host's response.</summary>
internal sealed class PendingCall()
    : TaskCompletionSource<(JsonElement Result, MessageBody Body)>(TaskCreationOptions.RunContinuationsAsynchronously);
