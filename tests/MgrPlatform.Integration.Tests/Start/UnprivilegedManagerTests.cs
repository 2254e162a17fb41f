using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Start;

[Trait("matrix", "full")]
public sealed class UnprivilegedManagerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_manager_that_may_not_create_its_admin_socket_warns_and_joins()
    {
        await using var cluster = await InProcessCluster.StartAsync(static options => options with { HasBundledModules = false });
        await cluster.Dev.Admin.MakeKeyAsync("mgr.k", """["mon","allow profile mgr"]""", Token);
        var state = cluster.Dev.Directory.Daemon("mgr.k");
        var readOnly = Directory.CreateDirectory(Path.Combine(cluster.Folder, "closed"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var conf = Path.Combine(cluster.Folder, "k.conf");
        File.Copy(cluster.Dev.Directory.Conf, conf);
        await File.AppendAllTextAsync(conf, $"\n[mgr.k]\nadmin_socket = {readOnly.FullName}/k.asok\n", Token);
        string[] paths = ["-c", conf, "-k", Path.Combine(state, "keyring"), "--state", state, "--log-file", "k.log"];
        var start = Mgrp.StartInfo(cluster.Folder, ["mgr", "run", "--id", "k", .. paths]);
        if (Environment.IsPrivilegedProcess)
        {
            start.ArgumentList.Insert(0, start.FileName);
            start.ArgumentList.Insert(0, "--bounding-set=-dac_override");
            start.FileName = "setpriv";
        }

        using var manager = ProcessorAccount.Start(start);
        try
        {
            await cluster.UntilTextAsync("status", "standbys: k");
            var log = await File.ReadAllTextAsync(Path.Combine(cluster.Folder, "k.log"), Token);
            Assert.Contains("Running without an admin socket", log, StringComparison.Ordinal);
        }
        finally
        {
            manager.Kill(entireProcessTree: true);
            await manager.WaitForExitAsync(Token);
        }
    }
}
