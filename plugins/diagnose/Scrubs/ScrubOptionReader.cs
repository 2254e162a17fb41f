using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>Combines the configuration database with the values that daemons have from their own ceph.conf.</summary>
internal static class ScrubOptionReader
{
    /// <summary>Each OSD takes one command, so only those with the oldest stamps are asked.</summary>
    private const int MaxOsdsAsked = 16;

    public static async Task<ScrubOptions> ReadAsync(ClusterData cluster, IReadOnlyList<ScrubPool> pools)
    {
        var database = await cluster.GetOptionsAsync();
        if (database.Problem is { } problem)
        {
            throw new MissingDataException(problem);
        }

        var manager = $"mgr.{(await cluster.GetAsync("mgr_map")).Text("active_name")}";
        var ofManager = await ReadLocalAsync(cluster, manager) ?? [];
        var ofOsds = new Dictionary<int, Dictionary<string, ScrubOption>>();
        var oldest = pools.SelectMany(static pool => pool.Pgs).OrderByDescending(static pg => pg.DeepAge)
            .SelectMany(static pg => pg.Acting);
        foreach (var osd in oldest.Distinct().Take(MaxOsdsAsked))
        {
            if (await ReadLocalAsync(cluster, $"osd.{osd}") is { } local)
            {
                ofOsds[osd] = local;
            }
        }

        // A value that all of those OSDs have is assumed to be in every ceph.conf.
        var common = ofOsds.Values.SelectMany(static local => local.Values).CountBy(static option => option)
            .Where(pair => pair.Value == ofOsds.Count).ToDictionary(static pair => pair.Key.Name, static pair => pair.Key);
        var osds = (await cluster.GetPlacementAsync()).Osds;
        var described = await DescribeOsdsAsync(cluster);
        var usual = described.Values.CountBy(static osd => osd).OrderByDescending(static pair => pair.Value)
            .Select(static pair => pair.Key).FirstOrDefault() ?? throw new MissingDataException("the OSDs' versions are not known");
        return new ScrubOptions(
            name => ofManager.GetValueOrDefault(name) ?? From(name, database.FindForDaemon(manager, name)),
            (id, name) => ofOsds.GetValueOrDefault(id, common).GetValueOrDefault(name)
                ?? From(name, osds.TryGetValue(id, out var osd) ? database.Find(osd, name) : null),
            id => described.GetValueOrDefault(id, usual));
    }

    private static OptionSetting? FindForDaemon(this CephOptions database, string daemon, string name) =>
        database.Find(daemon, name) is { } own && own.Who == daemon ? own : database.Find(daemon.Split('.')[0], name);

    private static ScrubOption? From(string name, OptionSetting? setting) =>
        setting is null ? null : new ScrubOption(name, setting.Value, setting.Who);

    private static async Task<Dictionary<int, ScrubOsd>> DescribeOsdsAsync(ClusterData cluster)
    {
        var osds = new Dictionary<int, ScrubOsd>();
        foreach (var osd in (await cluster.GetAsync("osd_metadata")).Members())
        {
            var major = osd.Value.Text("ceph_version").Replace("ceph version ", "", StringComparison.Ordinal).Split('.')[0];
            if (int.TryParse(osd.Name, CultureInfo.InvariantCulture, out var id)
                && int.TryParse(major, CultureInfo.InvariantCulture, out var release))
            {
                osds[id] = new ScrubOsd(release, osd.Value.Text("rotational") != "0");
            }
        }

        return osds;
    }

    /// <returns>Null for a snapshot, and for a daemon that has not reported its options.</returns>
    private static async Task<Dictionary<string, ScrubOption>?> ReadLocalAsync(ClusterData cluster, string daemon)
    {
        if (!await cluster.IsLiveAsync())
        {
            return null;
        }

        var command = new JsonObject { ["prefix"] = "config show", ["who"] = daemon, ["format"] = "json" };
        var reply = await cluster.SendAsync(CephTarget.Mon, command);
        return reply.IsSuccess
            ? JsonElement.Parse(reply.Output).Items().Where(static row => row.Text("source") is not ("mon" or "default"))
                .Select(static row => new ScrubOption(row.Text("name"), row.Text("value"), IsLocal: true))
                .ToDictionary(static option => option.Name)
            : null;
    }
}
