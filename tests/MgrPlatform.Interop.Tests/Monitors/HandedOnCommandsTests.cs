using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>Managers' commands that python3-rados sends to our monitors, as exporters and ceph-csi do.</summary>
[Trait("matrix", "full")]
public sealed class HandedOnCommandsTests
{
    // Each client keeps to the monitor that it finds first, so several of them meet peons, too.
    private const string Caller = """
        import json, rados, sys
        told = []
        for _ in range(4):
            cluster = rados.Rados(conffile=sys.argv[1], name='client.admin')
            cluster.connect(timeout=60)
            for prefix in sys.argv[3:]:
                command = json.dumps({'prefix': prefix, 'format': 'json'})
                code, output, status = cluster.mon_command(command, b'', timeout=60)
                expected = cluster.mgr_command(command, b'')
                told.append([prefix, code, len(output) > 0, status == expected[2]])
            cluster.shutdown()
        reader = rados.Rados(conffile=sys.argv[1], name='client.reader', conf={'keyring': sys.argv[2]})
        reader.connect(timeout=60)
        for words in ({'prefix': sys.argv[3]}, {'prefix': 'osd reweight-by-utilization'}, {'prefix': 'no such words'}):
            told.append([words['prefix'], reader.mon_command(json.dumps(words), b'', timeout=60)[0]])
        reader.shutdown()
        print(json.dumps(told))
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "pg stat", "osd df", "pg dump", "balancer status")]
    [InlineData(true, "pg stat", "osd df", "pg dump", "fs status")]
    public async Task Any_monitor_forwards_manager_commands_to_the_active_manager(bool isOurs, params string[] commands)
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(3);
        if (isOurs)
        {
            await cluster.AskAsync("mgr", "module", "enable", "fsstatus", "--force");
        }

        await (isOurs ? cluster.StartMgrpManagerAsync("x") : cluster.StartSmallCephManagerAsync("x"));
        await cluster.UntilManagerAsync(static map => map.GetProperty("available").GetBoolean(), "a manager is available");

        // Until the first tick, `pg stat` adds a warning, which only one of two replies might have.
        await cluster.UntilAsync(
            static stat => stat.Contains("\"pg_ready\":true", StringComparison.Ordinal), "the PGs are known", "pg", "stat", "-f", "json");

        // A manager is available after a few seconds even if a module is still loading.
        await Eventually.SeeAsync(
            () => cluster.CephAsync(commands[^1].Split(' ')), static run => run.ExitCode == 0, "the module's command is known", Token);
        var keyring = Path.Combine(cluster.Folder, "reader");
        await cluster.AskAsync("auth", "get-or-create", "client.reader", "mon", "allow r", "-o", keyring);

        var caller = cluster.StartPython(Caller, [keyring, .. commands]);
        var told = await cluster.OutputOfAsync(caller);
        object[] expected =
        [
            .. Enumerable.Repeat(commands, 4).SelectMany(static all => all)
                .Select(static object (prefix) => new object[] { prefix, 0, true, true }),
            new object[] { commands[0], 0 },
            new object[] { "osd reweight-by-utilization", -13 },
            new object[] { "no such words", -22 },
        ];
        Assert.Equal(JsonSerializer.Serialize(expected), JsonSerializer.Serialize(JsonElement.Parse(told)));
    }
}
