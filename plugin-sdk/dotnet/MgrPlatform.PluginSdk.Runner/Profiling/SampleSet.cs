using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>Builds the result of <c>profile</c>. The Jint runner compiles this file too.</summary>
internal sealed class SampleSet(ProfileRequest request)
{
    /// <summary>The name for CPU time that no sample has located.</summary>
    public const string Unsampled = "(between samples)";

    private readonly OrderedDictionary<Frame, int> _frames = [];
    private readonly List<Sample> _samples = [];

    /// <summary>The profile ended early to stay within the request's limits.</summary>
    public bool IsTruncated { get; set; }

    /// <param name="stack">Innermost frame first.</param>
    public void Add(IEnumerable<Frame> stack, long value, string? thread = null, long? objects = null) =>
        _samples.Add(new Sample([.. stack.Take(request.MaxDepth).Select(IndexOf)], value, thread, objects));

    public JsonObject ToJson() => new()
    {
        ["frames"] = new JsonArray([.. _frames.Keys.Select(ToJson)]),
        ["samples"] = new JsonArray([.. _samples.OrderByDescending(static sample => sample.Value).Take(request.MaxSamples).Select(ToJson)]),
        ["truncated"] = IsTruncated,
    };

    private static JsonObject ToJson(Frame frame) => new() { ["name"] = frame.Name, ["file"] = frame.File, ["line"] = frame.Line };

    private static JsonObject ToJson(Sample sample) => new()
    {
        ["stack"] = JsonNode.Parse($"[{string.Join(',', sample.Stack)}]"), // A node for each index would take far more memory.
        ["value"] = sample.Value,
        ["thread"] = sample.Thread,
        ["objects"] = sample.Objects,
    };

    private int IndexOf(Frame frame)
    {
        _frames.TryAdd(frame, _frames.Count);
        return _frames[frame];
    }

    public sealed record Frame(string Name, string File = "", int Line = 0);

    private sealed record Sample(int[] Stack, long Value, string? Thread, long? Objects);
}
