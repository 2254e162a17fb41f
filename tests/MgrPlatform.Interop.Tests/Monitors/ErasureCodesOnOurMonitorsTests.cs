using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>
/// OSDs of 16.2.15 abort on a pool whose size or stripes differ from what their plugin computes, so each plugin must accept mgrp's values.
/// </summary>
public sealed class ErasureCodesOnOurMonitorsTests
{
    // Each line: a pool of its own, with an object that is no whole number of stripes.
    private const string Program = """
        import json, rados, sys
        client = rados.Rados(conffile=sys.argv[1], conf={'rados_osd_op_timeout': '90', 'rados_mon_op_timeout': '90'})
        client.connect()
        for number, words in enumerate(sys.argv[3:]):
            name, data = f'p{number}', bytes(range(256)) * 1100 + words.encode()
            if sys.argv[2] == 'write':
                profile = ['crush-failure-domain=osd'] + words.split()
                pool = {'pool': name, 'pg_num': 1, 'pool_type': 'erasure', 'erasure_code_profile': name}
                for prefix, more in (('osd erasure-code-profile set', {'name': name, 'profile': profile}), ('osd pool create', pool)):
                    code, _, status = client.mon_command(json.dumps({'prefix': prefix, **more}), b'')
                    if code:
                        sys.exit(f'{words}: {status}')
                with client.open_ioctx(name) as pool:
                    pool.write_full('object', data)
            with client.open_ioctx(name) as pool:
                print(words if pool.read('object', len(data) + 1) == data else f'{words}: OTHER DATA')
        """;

    private static readonly string[] Profiles =
    [
        "k=2 m=1 technique=cauchy_good", "k=2 m=2 technique=liberation packetsize=32", "k=2 m=1 technique=blaum_roth packetsize=32",
        "k=3 m=1 stripe_unit=8192", "plugin=isa k=2 m=1", "plugin=shec k=2 m=2 c=2", "plugin=clay k=2 m=2", "plugin=lrc k=2 m=1 l=3",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task Objects_of_each_erasure_code_plugin_stay_intact_after_an_OSD_fails()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1, "aes", "osd_crush_chooseleaf_type=0");
        for (var id = 0; id < 3; id++)
        {
            await cluster.MakeOsdAsync(id);
        }

        var last = await cluster.MakeOsdAsync(3);
        await UntilUpAsync(cluster, 4);

        Assert.Equal(Profiles, await RunAsync(cluster, "write"));
        last.Kill();
        await last.WaitForExitAsync(Token);
        await UntilUpAsync(cluster, 3);
        Assert.Equal(Profiles, await RunAsync(cluster, "read"));
    }

    private static async Task<string[]> RunAsync(RealCluster cluster, string what)
    {
        var told = await cluster.OutputOfAsync(cluster.StartPython(Program, [what, .. Profiles]));
        return told.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private static Task UntilUpAsync(RealCluster cluster, int count) => cluster.UntilAsync(
        text => JsonElement.Parse(text).GetProperty("num_up_osds").GetInt32() == count,
        $"{count} OSDs are up",
        "osd",
        "stat",
        "-f",
        "json");
}
