using MgrPlatform.DevCluster.Daemons;

namespace MgrPlatform.DevHost;

/// <summary>
/// What a new dev cluster has from the beginning. Each part is made once, and what is changed later stays changed; a part that was cut off
/// is gone through again, and whatever is there already stays as it is.
/// </summary>
public sealed class DevSeed(DevAdmin admin)
{
    private const string Filesystem = "cephfs";
    private const string Profile = "k2";

    /// <summary>The bundled modules, before a manager is there.</summary>
    /// <exception cref="CommandLineException">The monitors refuse something.</exception>
    public async Task PlantModulesAsync(IEnumerable<string> modules, CancellationToken cancellationToken)
    {
        await OnceAsync(
            "mgrp/dev/modules",
            async () =>
            {
                foreach (var module in modules)
                {
                    // Nobody has told the monitors yet which modules there are.
                    await admin.AskAsync($$"""{"prefix":"mgr module enable","module":"{{module}}","force":true}""", cancellationToken);
                }
            },
            cancellationToken);

        // Another cluster may run beside this one.
        await OnceAsync(
            "mgrp/dev/rest-port",
            () => admin.AskAsync(
                """{"prefix":"config set","who":"mgr","name":"mgr/rest/find_port","value":"true","force":true}""", cancellationToken),
            cancellationToken);
    }

    /// <summary>The recorded pools and their file system, when there are OSDs to hold them; whether they are new.</summary>
    /// <exception cref="CommandLineException">The monitors refuse something.</exception>
    public Task<bool> PlantPoolsAsync(CancellationToken cancellationToken) => OnceAsync(
        "mgrp/dev/pools",
        async () =>
        {
            var exists = (await admin.AskAsync("""{"prefix":"osd pool ls"}""", cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries);
            await admin.AskAsync(
                $$"""{"prefix":"osd erasure-code-profile set","name":"{{Profile}}","profile":["k=2","m=1"],"force":true}""",
                cancellationToken);

            // Sent at once, the monitors take them in their order and make one epoch of them.
            var pools = new RecordedStorage().Pools;
            await Task.WhenAll(pools.Where(pool => !exists.Contains(pool.Name)).Select(pool =>
            {
                var kind = pool.IsErasure ? $$""","pool_type":"erasure","erasure_code_profile":"{{Profile}}" """ : "";
                var pgCounts = $""" "pg_num":{pool.PgCount},"pgp_num":{pool.PgCount} """;
                return admin.AskAsync($$"""{"prefix":"osd pool create","pool":"{{pool.Name}}",{{pgCounts}}{{kind}}}""", cancellationToken);
            }));
            await Task.WhenAll(pools.Where(static pool => pool.Application != Filesystem).Select(pool => admin.AskAsync(
                $$"""{"prefix":"osd pool application enable","pool":"{{pool.Name}}","app":"{{pool.Application}}"}""", cancellationToken)));

            // By force, for the recorded groups hold objects, and the manager may have told of them by now.
            await admin.AskAsync(
                $$"""{"prefix":"fs new","fs_name":"{{Filesystem}}","metadata":"fsmeta","data":"fsdata","force":true}""", cancellationToken);
        },
        cancellationToken);

    /// <summary>Does what was not done to its end before; whether that was now.</summary>
    private async Task<bool> OnceAsync(string marker, Func<Task> plant, CancellationToken cancellationToken)
    {
        var kept = await admin.AskAsync("""{"prefix":"config-key ls","format":"json"}""", cancellationToken);
        if (kept.Contains($"\"{marker}\"", StringComparison.Ordinal))
        {
            return false;
        }

        await plant();
        await admin.AskAsync($$"""{"prefix":"config-key set","key":"{{marker}}","val":"{{Product.Version}}"}""", cancellationToken);
        return true;
    }
}
