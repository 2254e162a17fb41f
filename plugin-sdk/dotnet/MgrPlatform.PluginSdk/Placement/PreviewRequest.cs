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

    /// <summary>Whether <see cref="PreviewResult.Json"/> has <c>osd_usage</c>, with each OSD's usage before and after.</summary>
    public bool OsdUsage { get; init; }

    /// <summary>The host on which the script runs, for commands such as <c>systemctl stop ceph.target</c>.</summary>
    public string? Host { get; init; }

    /// <summary>The values of the variables and placeholders that the script does not set to a constant.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether <c>#</c> and a space at the start of a line are a prompt, and not a comment.</summary>
    public bool Prompts { get; init; }

    internal JsonObject ToChange()
    {
        var change = new JsonObject
        {
            ["script"] = Script,
            ["input"] = Convert.ToBase64String(Input.Span),
            ["new_osds"] = new JsonArray([.. NewOsds.Select(static osd => osd.ToJson())]),
        };

        // An older host refuses these members.
        if (Variables.Count > 0 || Prompts)
        {
            change["variables"] = new JsonObject(Variables.Select(static pair => KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value)));
            change["prompts"] = Prompts;
        }

        if (Host is not null)
        {
            change["host"] = Host;
        }

        return change;
    }
}
