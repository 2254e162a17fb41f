using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>What to assess.</summary>
public sealed class PreviewRequest
{
    /// <summary>Ceph commands, as in a shell script.</summary>
    public string Script { get; init; } = "";

    /// <summary>What <c>ceph -i</c> would give to the commands.</summary>
    public ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>The OSDs to add before the commands run.</summary>
    public IReadOnlyList<PreviewOsd> NewOsds { get; init; } = [];

    /// <summary>Whether to simulate the recovery after each failure too, which takes longer.</summary>
    public bool Rebuilds { get; init; }

    internal JsonObject ToChange() => new()
    {
        ["script"] = Script,
        ["input"] = Convert.ToBase64String(Input.Span),
        ["new_osds"] = new JsonArray([.. NewOsds.Select(static osd => osd.ToJson())]),
    };
}
