using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>Real stores move from ceph-mon to mgrp and back. Each script says what it checks.</summary>
public sealed class MigrationTests
{
    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Reef)]
    [InlineData(CephRelease.Tentacle)]
    public Task One_monitor_with_pruned_maps_is_imported_restored_and_exported(CephRelease release) => RunAsync("migrate-one", release);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Reef)]
    [InlineData(CephRelease.Tentacle)]
    public Task Three_monitors_migrate_to_mgrp_and_back_while_clients_write(CephRelease release) => RunAsync("migrate", release);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public Task After_random_changes_and_an_export_ceph_mon_shows_the_same_maps(CephRelease release) => RunAsync("random-export", release);

    [Fact]
    [Trait("matrix", "full")]
    public Task A_rehearsal_shows_the_cluster_state_and_does_not_affect_the_cluster() => RunAsync("rehearsal", CephRelease.Pacific);

    private static Task RunAsync(string script, CephRelease release)
    {
        ClusterFixture.Need(release);
        return ShellScript.RunAsync($"tests/assets/monitors/{script}.sh", ShellScript.Mgrp, CephInstallation.Of(release).Root);
    }
}
