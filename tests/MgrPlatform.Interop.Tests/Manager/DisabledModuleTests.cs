using MgrPlatform.Commands;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>An operator sets a module up before he enables it, and is told what to enable.</summary>
[Trait("matrix", "full")]
public sealed class DisabledModuleTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_disabled_module_accepts_options_and_its_commands_name_the_module_to_enable()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 0, HasFileSystem = false, HasManager = false }, Token);
        await using var ours = await ManagerProcess.StartAsync(
            cluster, "y", Token, "--plugin-path", "/usr/share/ceph/mgr", "--python", "/usr/bin/python3");
        await ours.UntilAvailableAsync(Token);

        await Eventually.SeeAsync(
            () => cluster.CephAsync("config set mgr mgr/telegraf/interval 20", Token),
            static run => run.ExitCode == 0,
            "the monitors know the option",
            Token);
        var refusal = await Eventually.SeeAsync(
            () => cluster.CephAsync("telegraf config-show", Token),
            static run => run.ExitCode == Errno.NotSupported,
            "the monitors know the command",
            Token);
        Assert.Contains(
            "Module 'telegraf' is not enabled/loaded (required by command 'telegraf config-show'): "
                + "use `ceph mgr module enable telegraf` to enable it",
            refusal.Everything,
            StringComparison.Ordinal);

        await cluster.AskAsync("mgr module enable telegraf", Token);
        await Eventually.SeeAsync( // The manager may hear of it after the command.
            () => cluster.CephAsync("telegraf config-show", Token),
            static run => run.ExitCode == 0 && run.Text.Contains("\"interval\": 20", StringComparison.Ordinal),
            "the module answers, with the option that was set before",
            Token);
    }
}
