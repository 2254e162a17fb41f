using System.Diagnostics;
using System.Text.RegularExpressions;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;
using static System.StringComparison;

namespace MgrPlatform.Interop.Tests.Sidecar;

/// <summary>Sandboxed modules with librados. The commands that their errors suggest are run in a shell, as they are printed.</summary>
[Trait("matrix", "full")]
public sealed class ModuleKeyTests : IDisposable
{
    private const string Images = "disk 4194304 512";
    private const string Writer = "client.mgrp-writer.snapshots_py";
    private const string Side = "mgrp ceph --dir side";
    private const string Sidecar = "sidecar --dir side --id side -k side.keyring --python /usr/bin/python3";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");
    private string _conf = "";

    public ModuleKeyTests()
    {
        var program = MgrpProgram.StartInfo(ManagerProcess.Mgrp);
        var script = Path.Combine(_folder.FullName, "mgrp");
        File.WriteAllText(script, $"#!/bin/sh\nexec '{string.Join("' '", program.ArgumentList.Prepend(program.FileName))}' \"$@\"\n");
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_sandboxed_module_can_do_only_what_its_own_key_allows()
    {
        var obstacle = CephInstallation.Of(CephRelease.Pacific).FindObstacle();
        Assert.SkipWhen(obstacle is not null, obstacle ?? "");
        await using var cluster = await RealCluster.StartAsync(new ClusterPlan(CephRelease.Pacific) { HasAllModules = false }, Token);
        _conf = cluster.Conf;
        TestModules.Copy("images_py", _folder.FullName);
        await AskAsync("rbd create fsdata/disk --size 4 --rbd-validate-pool=false"); // The file system uses the pool too.
        await AskAsync("ceph auth get-or-create client.side mon 'allow r' mgr 'allow r' -o side.keyring");
        await AskAsync("mgrp module pack images_py --no-check");
        TestModules.Copy("snapshots_py", _folder.FullName);
        await AskAsync("ceph osd pool create red 2; rbd pool init red; rbd create red/disk --size 4");
        await AskAsync("mgrp module pack snapshots_py --no-check");

        string abandoned;
        await using (var sidecar = await DevPrompt.StartAsync(Shell($"exec mgrp {Sidecar}"), Token))
        {
            Assert.Matches("runs in observe mode", await AskAsync("mgrp ceph --dir side module install -i images_py-0.1.0.mgrp"));
            await FollowAdviceAsync("mgrp ceph --dir side images ls");
            abandoned = await CheckWriterInSidecarAsync(cluster);
            await AskAsync($"kill -KILL {sidecar.Id}");
        }

        await CheckSidecarAsync(cluster);
        await UntilBlocklistedAsync(cluster, abandoned);
        Assert.Equal(Images, await AskAsync("mgrp run --python /usr/bin/python3 --module images_py images ls"));
        await CheckManagerAsync(cluster);
    }

    private async Task CheckSidecarAsync(RealCluster cluster)
    {
        await using var sidecar = await DevPrompt.StartAsync(Shell($"exec mgrp {Sidecar}"), Token);
        Assert.Equal(Images, await AskAsync($"{Side} images ls"));
        Assert.Equal("0", await AskAsync($"{Side} images files"));
        Assert.Matches("(?i)permi", await FailAsync($"{Side} images write"));
        Assert.Matches("(?i)permi", await FailAsync($"{Side} images files --create"));
        Assert.Matches("EACCES", await FailAsync("ceph --id side -k side.keyring auth get client.admin"));

        foreach (var damage in (string[])["rm client.mgrp-reader.images_py", "caps client.mgrp-reader.images_py osd 'allow rw'"])
        {
            await AskAsync($"ceph auth {damage}; {Side} module reload images_py");
            await FollowAdviceAsync($"{Side} images ls");
            Assert.Equal(Images, await AskAsync($"{Side} images ls"));
        }

        await AskAsync($"{Side} module reload images_py");
        await cluster.KillAsync("mon.a", Token);
        Assert.Matches("cannot fetch the module's librados settings", await FailAsync($"{Side} images ls"));
        await cluster.StartDaemonAsync("mon.a", Token);
        await UntilImagesAsync($"{Side} images ls");
    }

    private async Task CheckManagerAsync(RealCluster cluster)
    {
        await cluster.KillAsync("mgr.x", Token);
        await cluster.AskAsync("mgr fail x", Token);
        await using var manager = await ManagerProcess.StartAsync(cluster, "y", Token, "--python", "/usr/bin/python3");
        await manager.UntilAvailableAsync(Token);
        await AskAsync("mgrp ceph module install -i images_py-0.1.0.mgrp");
        await UntilImagesAsync("mgrp ceph images ls");
        await cluster.AskAsync("mgr fail y", Token);
        await UntilImagesAsync("mgrp ceph images ls");
        Assert.Matches("(?i)permi", await FailAsync("mgrp ceph images write"));

        // Without the sandbox, the mode selects the key.
        await AskAsync("mgrp ceph module mode images_py observe; ceph config set mgr mgr/images_py/sandbox off");
        await AskAsync("mgrp ceph module reload images_py");
        Assert.Matches("(?i)permi", await FailAsync("mgrp ceph images write"));
        await AskAsync("mgrp ceph module mode images_py act");
        await cluster.UntilOutputAsync("images write", "written", Token);
        Assert.Matches("mgr module disable images_py", await FailAsync("mgrp ceph module mode images_py observe"));
        await AskAsync("ceph mgr module disable images_py");
        await cluster.UntilDoneAsync("module mode images_py observe", Token);
        await CheckWriterInManagerAsync(cluster, manager);
    }

    /// <returns>The address of the module's client.</returns>
    private async Task<string> CheckWriterInSidecarAsync(RealCluster cluster)
    {
        Assert.Contains("+ rados_write", await AskAsync($"{Side} module install -i snapshots_py-0.1.0.mgrp"), Ordinal);
        Assert.Matches("only in act mode", await FailAsync($"{Side} snapshots write red"));
        await AskAsync($"{Side} module mode snapshots_py act");
        await UntilAsync($"{Side} snapshots write red", static run => run.Error.Contains("and let client.side fetch it", Ordinal));
        await FollowAdviceAsync($"{Side} snapshots write red");
        return await CheckWriterAsync(cluster, Side, Path.Combine(_folder.FullName, "side.keyring"));
    }

    private async Task CheckWriterInManagerAsync(RealCluster cluster, ManagerProcess manager)
    {
        await AskAsync("rbd snap purge red/disk; mgrp ceph module install -i snapshots_py-0.1.0.mgrp");
        var client = await CheckWriterAsync(cluster, "mgrp ceph", manager.Keyring);
        Assert.Matches("mgr module disable snapshots_py", await FailAsync("mgrp ceph module mode snapshots_py observe"));
        await cluster.UntilOutputAsync("mgr dump", $"\"nonce\": {client.Split('/')[1]}\\b", Token);
        await cluster.AskAsync("mgr fail y", Token);
        await UntilBlocklistedAsync(cluster, client);

        await AskAsync($"ceph auth caps {Writer} mon 'profile rbd' osd 'profile rbd'");
        await UntilAsync("mgrp ceph snapshots write red", static run => run.Error.Contains("has osd 'profile rbd', which", Ordinal));
        await AskAsync($"ceph auth rm {Writer}; ceph fs authorize cephfs {Writer} / rw");
        Assert.Equal("4", await AskAsync("mgrp ceph snapshots file"));
    }

    /// <returns>The address of the client that the module has after its crash.</returns>
    private async Task<string> CheckWriterAsync(RealCluster cluster, string ceph, string hostKeyring)
    {
        var first = await AskAsync($"{ceph} snapshots create first");
        Assert.Matches(@"\bfirst\b", await AskAsync("rbd snap ls red/disk"));
        Assert.Matches("(?i)permi", await FailAsync($"{ceph} snapshots write fsdata"));
        Assert.True(File.Exists(hostKeyring));
        Assert.Matches("Permission denied", await FailAsync($"{ceph} snapshots read {hostKeyring}"));
        Assert.DoesNotContain(first, await AskAsync("ceph osd blocklist ls"), Ordinal);

        await FailAsync($"{ceph} snapshots crash");
        await UntilBlocklistedAsync(cluster, first);
        return (await UntilAsync($"{ceph} snapshots create second", static run => run.ExitCode == 0)).Output.Trim();
    }

    private static Task<string> UntilBlocklistedAsync(RealCluster cluster, string client) =>
        cluster.UntilOutputAsync("osd blocklist ls", $"{Regex.Escape(client)} ", Token);

    private async Task FollowAdviceAsync(string failing)
    {
        var error = await FailAsync(failing);
        var commands = error.Split('\n').Where(static line => line.Split(' ') is ["", "", "ceph" or "mgrp", ..]).Distinct().ToList();
        Assert.True(commands.Count == 2, error);
        await AskAsync(string.Join('\n', commands).Replace("POOL", "red", Ordinal));
    }

    private Task<ToolRun> UntilImagesAsync(string script) => UntilAsync(script, static run => run.Output.Trim() == Images);

    private Task<ToolRun> UntilAsync(string script, Func<ToolRun, bool> isExpected) =>
        Eventually.SeeAsync(() => ToolRun.RunAsync(Shell(script), Token), isExpected, $"the expected result of '{script}'", Token);

    private async Task<string> AskAsync(string script)
    {
        var run = await ToolRun.RunAsync(Shell(script), Token);
        Assert.True(run.ExitCode == 0, $"{script}: {run.Everything}");
        return run.Output.Trim();
    }

    private async Task<string> FailAsync(string script)
    {
        var run = await ToolRun.RunAsync(Shell(script), Token);
        Assert.True(run.ExitCode != 0, $"{script}: {run.Everything}");
        return run.Error;
    }

    private ProcessStartInfo Shell(string script)
    {
        var info = new ProcessStartInfo("/bin/sh", ["-ec", script]) { WorkingDirectory = _folder.FullName, RedirectStandardInput = true };
        info.Environment["PATH"] = $"{_folder.FullName}:{info.Environment["PATH"]}";
        info.Environment["CEPH_CONF"] = _conf;
        info.Environment.Remove("CEPH_ARGS");
        return info;
    }
}
