using System.Text.Json;

namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>The parameters of <c>profile</c>; see plugin-sdk/protocol/profiling.md. The Jint runner compiles this file too.</summary>
internal sealed record ProfileRequest(string Kind, TimeSpan Duration, long MaxBytes, int MaxDepth, int MaxSamples)
{
    public static ProfileRequest Read(JsonElement parameters) => new(
        parameters.GetProperty("kind").GetString()!,
        TimeSpan.FromMilliseconds(parameters.GetProperty("duration_ms").GetInt64()),
        parameters.GetProperty("max_bytes").GetInt64(),
        parameters.GetProperty("max_depth").GetInt32(),
        parameters.GetProperty("max_samples").GetInt32());
}
