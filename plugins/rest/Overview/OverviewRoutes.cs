using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.History;
using MgrPlatform.Plugins.Rest.Keys;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Overview;

/// <summary>The cluster at a glance, in answers that stay small with ten thousand OSDs.</summary>
internal static class OverviewRoutes
{
    private const string Root = RouteScope.Root + "/cluster";
    private const int LogEntries = 500;

    private static readonly (string Rack, string Host) Nowhere = ("", "");

    public static IEnumerable<RestRoute> Of(ClusterView cluster, ClusterStatus status, HistoryRecorder history, TimeProvider time) =>
    [
        new("GET", RouteScope.Root + "/session", "The API key's name and whether it is read-only", static context => Responses.WriteAsync(
            context, new JsonObject { ["name"] = Caller.Of(context).Name, ["read_only"] = Caller.Of(context).IsReadOnly })),
        new("GET", RouteScope.Root + "/module_host", "The modules in observe mode, and how to run the commands of modules", async context =>
        {
            var features = await ModuleFeatures.ReadAsync(cluster, context.RequestAborted);
            await Responses.WriteAsync(context, new JsonObject
            {
                ["observed"] = ToArray(features.ObservedModules), ["cli"] = features.Cli, ["commands"] = ToArray(features.Commands),
                ["reading"] = ToArray(features.ReadingModules),
                ["built_in"] = ToArray(features.BuiltIn),
            });
        }),
        new("GET", Root + "/status", "Cluster status, with an explanation and a command for each health check", async context =>
            await Responses.WriteAsync(context, await status.ReadAsync(cluster, time, context.RequestAborted))),
        new("GET", Root + "/osd_usage", "OSDs by host: [id, up, in, fraction used, latency in ms, PGs]; null if unknown", async context =>
        {
            var tree = await cluster.GetAsync("osd_map_tree", context.RequestAborted);
            var usage = await cluster.GetAsync("osd_usage", context.RequestAborted);
            var pgs = await cluster.GetAsync("pg_summary", context.RequestAborted);
            await Responses.WriteAsync(context, json => WriteHosts(json, tree, usage, pgs));
        }),
        new("GET", Root + "/full_ratios", "The usage at which an OSD is nearfull and full; null if it is not set", async context =>
        {
            var map = await cluster.GetAsync("osd_map", context.RequestAborted);
            await Responses.WriteAsync(context, new JsonObject { ["nearfull"] = Ratio(map, "nearfull"), ["full"] = Ratio(map, "full") });
        }),
        new("GET", Root + "/pool_growth", "Each pool's usage over 14 days and when it is expected to be full", async context =>
            await Responses.WriteAsync(context, await history.Pools.DescribeAsync(cluster, context.RequestAborted))),
        HistoryRoute.Of(Root + "/pg_history", "Placement groups by state over time", _ => history.Pgs),
        HistoryRoute.Of(Root + "/io_history", "Client and recovery throughput over time", _ => history.Throughput),
        new("GET", Root + "/log", $"The last {LogEntries} entries of the cluster log or the audit log", async context =>
            await Responses.WriteAsync(context, await cluster.WaitForMonitorsAsync(
                token => cluster.AskAsync(CephTarget.Mon, LogCommand(context), token), context.RequestAborted)))
        {
            Query = new Dictionary<string, string> { ["channel"] = "cluster (the default) or audit" },
        },
    ];

    private static JsonArray ToArray(IEnumerable<string> texts) => new([.. texts.Select(static text => (JsonNode)text)]);

    // The map stores a float, so 0.85 arrives as 0.85000002. A map that osdmaptool created has ratios of 0.
    private static double? Ratio(JsonElement map, string name) =>
        map.TryGetProperty($"{name}_ratio", out var ratio) && ratio.GetDouble() > 0 ? Math.Round(ratio.GetDouble(), 6) : null;

    private static void WriteOrNull(Utf8JsonWriter json, double? value)
    {
        if (value is { } known)
        {
            json.WriteNumberValue(known);
        }
        else
        {
            json.WriteNullValue();
        }
    }

    private static JsonObject LogCommand(HttpContext context)
    {
        var channel = context.Request.Query["channel"].FirstOrDefault("cluster");
        return channel is "cluster" or "audit"
            ? new JsonObject { ["prefix"] = "log last", ["num"] = LogEntries, ["level"] = "info", ["channel"] = channel }
            : throw ProblemException.BadRequest($"invalid channel '{channel}'; use cluster or audit");
    }

    /// <summary>
    /// Counts the PGs whose acting set has the OSD, as <c>osd df</c> does. The count that an OSD reports itself includes the PGs that it
    /// is receiving or deleting, and stays when the OSD stops.
    /// </summary>
    private static Dictionary<string, double> CountPgsByOsd(JsonElement summary) => summary.At("by_osd").Members()
        .ToDictionary(static osd => osd.Name, static osd => osd.Value.Members().Sum(static state => state.Value.GetDouble()));

    private static void WriteHosts(Utf8JsonWriter json, JsonElement tree, JsonElement usage, JsonElement summary)
    {
        var nodes = tree.GetProperty("nodes").EnumerateArray().Concat(tree.GetProperty("stray").EnumerateArray())
            .Select(static node => (Id: node.GetProperty("id").GetInt32(), Node: node)).ToList();
        Dictionary<int, (string Rack, string Host)> places = [];
        foreach (var (id, bucket) in nodes.Where(static node => node.Id < 0)) // A bucket comes before its children.
        {
            var (place, name) = (places.GetValueOrDefault(id, Nowhere), $"{bucket.GetProperty("name")}");
            place = $"{bucket.GetProperty("type")}" switch { "rack" => (name, ""), "host" => (place.Rack, name), _ => place };
            foreach (var child in bucket.GetProperty("children").EnumerateArray())
            {
                places[child.GetInt32()] = place;
            }
        }

        var figures = usage.EnumerateArray().ToDictionary(static row => row[0].GetInt32());
        var pgs = CountPgsByOsd(summary);
        var hasUnknownPgs = summary.At("all").Number("unknown") > 0;
        json.WriteStartArray();
        foreach (var host in nodes.Where(static node => node.Id >= 0).GroupBy(osd => places.GetValueOrDefault(osd.Id, Nowhere)))
        {
            json.WriteStartObject();
            json.WriteString("rack", host.Key.Rack);
            json.WriteString("host", host.Key.Host);
            json.WriteStartArray("osds");
            foreach (var (id, osd) in host)
            {
                double Figure(int column) => figures.TryGetValue(id, out var row) ? row[column].GetDouble() : 0;
                var (isUp, hasReport) = (osd.GetProperty("status").ValueEquals("up"), Figure(1) > 0);
                json.WriteStartArray();
                json.WriteNumberValue(id);
                json.WriteBooleanValue(isUp);
                json.WriteBooleanValue(osd.GetProperty("reweight").GetDouble() > 0);
                WriteOrNull(json, hasReport ? Math.Round(1 - (Figure(2) / Figure(1)), 4) : null);
                WriteOrNull(json, hasReport && isUp ? Figure(3) : null);
                WriteOrNull(json, pgs.TryGetValue($"{id}", out var count) ? count : hasUnknownPgs ? null : 0);
                json.WriteEndArray();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
