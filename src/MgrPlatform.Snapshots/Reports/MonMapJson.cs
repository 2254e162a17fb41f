using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>The reverse of <see cref="MonMap.Dump"/>, without the history of removed ranks.</summary>
internal static class MonMapJson
{
    public static MonMap Read(ReportValue json)
    {
        var monitors = json["mons"].Required.ById(static monitor => monitor["rank"].Number<int>(), ReadMonitor).Values;

        // Before 20.2, this key ends in a colon and a space.
        var disallowed = json["disallowed_leaders"].Text(json["disallowed_leaders: "].Text(""));
        var map = new MonMap
        {
            Fsid = json["fsid"].Uuid(),
            Epoch = json["epoch"].Number(0u),
            Created = json["created"].Time(),
            Modified = json["modified"].Time(),
            StretchMode = json["stretch_mode"].IsTrue,
            Tiebreaker = json["tiebreaker_mon"].Text(""),
            MinMonRelease = (Release)json["min_mon_release"].Number<byte>(0),
            ElectionStrategy = json["election_strategy"].Number<byte>(1),
            DisallowedLeaders = disallowed.Split(',', StringSplitOptions.RemoveEmptyEntries),
            PersistentFeatures = ReadFeatures(json["features"]["persistent"]),
            OptionalFeatures = ReadFeatures(json["features"]["optional"]),
            Ranks = [.. monitors.Select(static monitor => monitor.Name)],
            Monitors = monitors.DistinctBy(static monitor => monitor.Name).ToDictionary(static monitor => monitor.Name),
        };
        return !json["auth_epoch"].Exists ? map : map with
        {
            StructVersion = MonMap.TentacleVersion,
            AuthEpoch = json["auth_epoch"].Number<uint>(),
            AuthServiceCipher = json["auth_service_cipher"]["value"].Number<int>(),
            AuthPreferredCipher = json["auth_preferred_cipher"]["value"].Number<int>(),
            AuthAllowedCiphers = [.. json["auth_allowed_ciphers"].Items.Select(static cipher => cipher["value"].Number<int>())],
        };
    }

    private static MonFeatures ReadFeatures(ReportValue json) => json.Items
        .Select(static name => name.Named<MonFeatures>(static feature => string.Join(',', feature.ToNames())))
        .Aggregate(MonFeatures.None, static (all, feature) => all | (feature ?? MonFeatures.None));

    private static MonInfo ReadMonitor(ReportValue json) => new()
    {
        Name = json["name"].Text(),
        Addresses = json["public_addrs"].Addresses(),
        Priority = json["priority"].Number<ushort>(0),
        Weight = json["weight"].Number<ushort>(0),
        CrushLocation = ReadLocation(json["crush_location"]),
    };

    /// <summary>Before 20.2, it is a text such as <c>{datacenter=a,rack=b}</c>.</summary>
    private static Dictionary<string, string> ReadLocation(ReportValue json)
    {
        var pairs = json.IsList
            ? json.Items.Select(static pair => new[] { pair["key"].Text(), pair["val"].Text() })
            : json.Text("").Trim('{', '}').Split(',').Select(static pair => pair.Split('=', 2)).Where(static pair => pair.Length == 2);
        return pairs.DistinctBy(static pair => pair[0]).ToDictionary(static pair => pair[0], static pair => pair[1]);
    }
}
