using MgrPlatform.DevCluster.Daemons;

namespace MgrPlatform.DevHost;

/// <summary>
/// The initial contents of a dev cluster. Each part is created once, so later changes by the user persist. An interrupted part is repeated
/// at the next start, and keeps what already exists.
/// </summary>
public sealed class DevSeed(DevAdmin admin)
{
    private const string Filesystem = "cephfs";
    private const string Profile = "k2";

    /// <summary>Enables the bundled modules, before any manager runs.</summary>
    /// <exception cref="CommandLineException">The monitors refuse something.</exception>
    public async Task SeedModulesAsync(IEnumerable<string> modules, CancellationToken cancellationToken)
    {
        await OnceAsync(
            "mgrp/dev/modules",
            async () =>
            {
                foreach (var module in modules)
                {
                    await EnableAsync(module, cancellationToken);
                }
            },
            cancellationToken);

        // Another dev cluster may run on this host.
        await OnceAsync(
            "mgrp/dev/rest-port",
            () => admin.AskAsync(
                """{"prefix":"config set","who":"mgr","name":"mgr/rest/find_port","value":"true","force":true}""", cancellationToken),
            cancellationToken);
    }

    /// <summary>Enables one more module, unless an earlier start has done so.</summary>
    public Task SeedModuleAsync(string module, CancellationToken cancellationToken) =>
        OnceAsync($"mgrp/dev/modules/{module}", () => EnableAsync(module, cancellationToken), cancellationToken);

    /// <summary>Creates the recorded pools and their file system, which need OSDs. Returns whether they were created now.</summary>
    /// <exception cref="CommandLineException">The monitors refuse something.</exception>
    public Task<bool> SeedPoolsAsync(CancellationToken cancellationToken) => OnceAsync(
        "mgrp/dev/pools",
        async () =>
        {
            var exists = (await admin.AskAsync("""{"prefix":"osd pool ls"}""", cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries);
            await admin.AskAsync(
                $$"""{"prefix":"osd erasure-code-profile set","name":"{{Profile}}","profile":["k=2","m=1"],"force":true}""",
                cancellationToken);

            // The commands are sent together, so the monitors apply them in order and commit them as one epoch.
            var pools = new RecordedStorage().Pools;
            await Task.WhenAll(pools.Where(pool => !exists.Contains(pool.Name)).Select(pool =>
            {
                var kind = pool.IsErasure ? $$""","pool_type":"erasure","erasure_code_profile":"{{Profile}}" """ : "";
                var pgCounts = $""" "pg_num":{pool.PgCount},"pgp_num":{pool.PgCount} """;
                return admin.AskAsync($$"""{"prefix":"osd pool create","pool":"{{pool.Name}}",{{pgCounts}}{{kind}}}""", cancellationToken);
            }));
            await Task.WhenAll(pools.Where(static pool => pool.Application != Filesystem).Select(pool => admin.AskAsync(
                $$"""{"prefix":"osd pool application enable","pool":"{{pool.Name}}","app":"{{pool.Application}}"}""", cancellationToken)));

            // Forced, because the recorded PGs contain objects, which the manager may already have reported.
            await admin.AskAsync(
                $$"""{"prefix":"fs new","fs_name":"{{Filesystem}}","metadata":"fsmeta","data":"fsdata","force":true}""", cancellationToken);
        },
        cancellationToken);

    // Forced, because no manager has reported the module yet.
    private Task<string> EnableAsync(string module, CancellationToken cancellationToken) =>
        admin.AskAsync($$"""{"prefix":"mgr module enable","module":"{{module}}","force":true}""", cancellationToken);

    /// <summary>Runs a step unless it has completed before. Returns whether it ran now.</summary>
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
