using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Kit;

/// <summary>What the real manager printed when the cluster was recorded.</summary>
internal static class RecordedText
{
    public static TheoryData<string> Moments => new("healthy", "osd_down", "recovering");

    public static string Read(string moment, string file) =>
        File.ReadAllText(RepositoryFolder.File($"plugins/fsstatus/tests/assets/{moment}/{file}"));

    /// <summary>A host with one module, which is given just what the real manager knew in that moment.</summary>
    public static async Task<TestModuleHost> StartHostAsync(string moment, string plugin, string python = "python3")
    {
        var name = Path.GetFileName(plugin);
        var host = await TestModuleHost.StartAsync(
            (_, backend) =>
            {
                Fill(backend, moment);
                backend.Enable(name);
            },
            options => options with { PluginPaths = [plugin], Python = python });
        await host.UntilRunningAsync(name);
        return host;
    }

    private static void Fill(MemoryBackend backend, string moment)
    {
        var inputs = JsonNode.Parse(Read(moment, "inputs.json"))!;
        foreach (var (name, document) in JsonNode.Parse(Read(moment, "documents.json"))!.AsObject())
        {
            backend.Publish(name, document!.ToJsonString());
        }

        var osds = inputs["osds"]!.AsObject();
        var pools = inputs["pools"]!.AsObject().Select(static pool =>
            new { id = JsonNode.Parse(pool.Key), stats = new { bytes_used = pool.Value![0], max_avail = pool.Value[1] } });
        var stats = osds.Select(static osd =>
            new { osd = JsonNode.Parse(osd.Key), kb_used = osd.Value!["kb_used"], kb_avail = osd.Value["kb_avail"] });
        backend.Publish("df", JsonSerializer.Serialize(new { pools }));
        backend.Publish("osd_stats", JsonSerializer.Serialize(new { osd_stats = stats }));
        foreach (var (id, osd) in osds)
        {
            Add(backend, new DaemonKey("osd", id), [.. osd!.AsObject().Select(static figure => ($"osd.{figure.Key}", figure.Value))]);
        }

        Add(backend, new DaemonKey("mds", "m"), []);
        Add(backend, new DaemonKey("mds", "n"),
        [
            ("mds_server.handle_client_request", inputs["requests_per_second"]), ("mds_sessions.session_count", inputs["clients"]),
            ("mds_mem.dn", inputs["dns"]), ("mds_mem.ino", inputs["inos"]), ("mds_mem.dir", inputs["dirs"]),
            ("mds_mem.cap", inputs["caps"]),
        ]);
    }

    // From nought to the figure in one second: it is the latest value, and the rate too.
    private static void Add(MemoryBackend backend, DaemonKey key, (string Path, JsonNode? Figure)[] figures)
    {
        var counters = figures.ToDictionary(static figure => figure.Path, static figure =>
        {
            var counter = new PerfCounter(new CounterSchema(figure.Path, "", "", 10, 5, 1));
            counter.Add(new CounterSample(100, 0, 0));
            counter.Add(new CounterSample(101, figure.Figure!.GetValue<ulong>(), 0));
            return counter;
        });
        var none = ImmutableSortedDictionary<string, string>.Empty;
        backend.DaemonStates[key] =
            new DaemonState(key, "vm", none.Add("hostname", "vm").Add("ceph_version", backend.Identity.CephVersion), none, counters);
    }
}
