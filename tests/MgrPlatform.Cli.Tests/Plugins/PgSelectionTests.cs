using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Plugins;

[Trait("tier", "slow")]
public sealed class PgSelectionTests
{
    private const string Manifest = """
        {"name": "probe", "language": "python", "capabilities": {"documents": ["pg_stats"]}}
        """;

    private const string Code = """
        import json
        import mgrp
        from mgr_module import CLIReadCommand, MgrModule
        class Module(MgrModule):
            @CLIReadCommand("first")
            def first(self, fields: str):
                try:
                    return 0, json.dumps(mgrp.pg_stats(*fields.split(","))[0]), ""
                except RuntimeError as error:
                    return 0, "%d %s" % (error.errno, error), ""
        """;

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static PgSelectionTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    [Fact]
    public async Task A_module_selects_fields_in_a_test_cluster_and_after_a_failover()
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-").CreateSubdirectory("probe").FullName;
        File.WriteAllText(Path.Combine(folder, "plugin.json"), Manifest);
        File.WriteAllText(Path.Combine(folder, "module.py"), Code);
        await using var cluster = await Cluster.StartAsync(folder);
        async Task<string> FirstAsync(string fields) => (await cluster.CephAsync($"first {fields}")).Trim();
        const string Expected = """{"pgid": "1.0", "scrub_schedule": null, "state": "active+clean"}""";

        Assert.Equal(Expected, await FirstAsync("pgid,state,scrub_schedule"));
        Assert.Equal("22 the PG statistics have no field 'stat'; did you mean 'state'?", await FirstAsync("pgid,stat"));
        Assert.EndsWith("did you mean 'num_bytes'?", await FirstAsync("stat_sum.num_bytes"), StringComparison.Ordinal);
        Assert.StartsWith("22 no field", await FirstAsync(","), StringComparison.Ordinal);

        await cluster.FailoverAsync();
        Assert.Equal(Expected, await FirstAsync("pgid,state,scrub_schedule"));

        await cluster.SetDocumentAsync("pg_stats", JsonNode.Parse("""{"pg_stats": [{"pgid": "7.0", "state": "down"}]}"""));
        Assert.Equal("""{"pgid": "7.0", "scrub_schedule": null, "state": "down"}""", await FirstAsync("pgid,state,scrub_schedule"));
    }
}
