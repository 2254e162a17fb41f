using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>What a CRUSH rule needs for a pool, and what it lacks. An OSD is usable if it is in and has weight.</summary>
public sealed class RuleNeeds
{
    internal RuleNeeds(JsonElement json)
    {
        Chosen = json.GetProperty("chosen").GetInt32();
        Levels = json.GetProperty("levels").GetList(static item => new RuleLevel(item));
        Shortage = json.GetProperty("shortage") is { ValueKind: JsonValueKind.Object } found ? new RuleShortage(found) : null;
        CanRebuild = json.GetProperty("can_rebuild").GetBoolean();
        Tries = json.GetProperty("tries").GetInt32();
        TriesStep = json.GetProperty("tries_step").GetString();
    }

    /// <summary>The number of OSDs that the rule would choose in a large cluster, up to the size of the pool.</summary>
    public int Chosen { get; }

    /// <summary>The steps that choose, in their order.</summary>
    public IReadOnlyList<RuleLevel> Levels { get; }

    /// <summary>The first shortage; null if there are enough usable OSDs, whichever buckets CRUSH picks.</summary>
    public RuleShortage? Shortage { get; }

    /// <summary>Whether there would be no shortage if all OSDs that are down were out.</summary>
    public bool CanRebuild { get; }

    /// <summary>The number of attempts after which CRUSH gives up.</summary>
    public int Tries { get; }

    /// <summary>The step that sets this number; null if it is the tunable <c>choose_total_tries</c>.</summary>
    public string? TriesStep { get; }
}
