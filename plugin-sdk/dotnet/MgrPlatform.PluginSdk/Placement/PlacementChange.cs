using System.Globalization;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>Changes to simulate. They are applied in the order of these properties.</summary>
public sealed class PlacementChange
{
    /// <summary>Commands that change the CRUSH tree, each without <c>osd crush</c>, such as <c>reweight osd.3 1.8</c>.</summary>
    public IReadOnlyList<string> Crush { get; init; } = [];

    /// <summary>The OSDs to mark out.</summary>
    public IReadOnlyCollection<int> Out { get; init; } = [];

    /// <summary>New reweights from 0 to 1, by OSD.</summary>
    public IReadOnlyDictionary<int, double> Reweights { get; init; } = new Dictionary<int, double>();

    /// <summary>The names of new CRUSH rules, by pool name.</summary>
    public IReadOnlyDictionary<string, string> Rules { get; init; } = new Dictionary<string, string>();

    /// <summary>By PG ID, all OSDs that upmaps should give the PG.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<int>> Mapped { get; init; } = new Dictionary<string, IReadOnlyList<int>>();

    /// <summary>By PG ID, acting sets to judge. Their OSDs count as running and as having all data.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<int>> Acting { get; init; } = new Dictionary<string, IReadOnlyList<int>>();

    internal JsonObject ToJson() => new()
    {
        ["crush"] = Hosting.ProtocolJson.From(Crush),
        ["out"] = Ids(Out),
        ["reweights"] = new JsonObject(Reweights.Select(static osd => Member(osd.Key.ToString(CultureInfo.InvariantCulture), osd.Value))),
        ["rules"] = new JsonObject(Rules.Select(static pool => Member(pool.Key, pool.Value))),
        ["mapped"] = new JsonObject(Mapped.Select(static pg => Member(pg.Key, Ids(pg.Value)))),
        ["acting"] = new JsonObject(Acting.Select(static pg => Member(pg.Key, Ids(pg.Value)))),
    };

    private static KeyValuePair<string, JsonNode?> Member(string name, JsonNode? value) => new(name, value);

    private static JsonArray Ids(IEnumerable<int> osds) =>
        new([.. osds.Select(static osd => osd == PlacementModel.NoOsd ? null : (JsonNode)osd)]);
}
