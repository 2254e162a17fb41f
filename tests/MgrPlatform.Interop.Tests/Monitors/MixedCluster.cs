using System.Diagnostics;
using System.Net;
using System.Text.Json;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>Shorthands for tests that use Ceph's daemons and clients on a <see cref="RealCluster"/> with mgrp monitors.</summary>
internal static class MixedCluster
{
    // librados itself may wait forever.
    private static readonly TimeSpan PythonTimeout = TimeSpan.FromMinutes(5);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static Task<RealCluster> StartAsync(int monitors, string cipher = "aes", params string[] options)
    {
        // A client of another cluster that looks for a daemon that has exited must not find one of this cluster at its port.
        var host = IPAddress.Parse($"127.0.{Random.Shared.Next(1, 251)}.{Random.Shared.Next(1, 251)}");
        return RealCluster.StartAsync(new MgrpMonitorPlan(monitors, Mgrp) { Cipher = cipher, Options = options, Host = host });
    }

    /// <summary>The default plugin path of the mgrp managers.</summary>
    public static string Plugins(this RealCluster cluster) => Directory.CreateDirectory(Path.Combine(cluster.Folder, "plugins")).FullName;

    public static async Task<Process> StartMgrpManagerAsync(
        this RealCluster cluster, string name, string? plugins = null, params string[] arguments)
    {
        var setup = await cluster.PrepareMgrpManagerAsync(name);
        var command = Mgrp([.. setup.Arguments, "--plugin-path", plugins ?? cluster.Plugins(), .. arguments]);
        return cluster.Children.Start($"mgr.{name}", command);
    }

    /// <summary>Starts a ceph-mgr with only <see cref="RealCluster.FewModules"/>.</summary>
    public static Task<Process> StartSmallCephManagerAsync(this RealCluster cluster, string name) =>
        cluster.StartCephManagerAsync(name, cluster.LinkModules($"mgr.{name}/modules", RealCluster.FewModules.Split(' ')));

    public static Task<CephRun> CephAsync(this RealCluster cluster, IEnumerable<string> words, ReadOnlyMemory<byte> input = default) =>
        cluster.CephAsync(["--connect-timeout", "60", .. words], input, Token);

    /// <summary>Runs Ceph's CLI, which must succeed.</summary>
    public static async Task<string> AskAsync(this RealCluster cluster, params string[] words)
    {
        var run = await cluster.CephAsync(words);
        Assert.True(run.ExitCode == 0, $"ceph {string.Join(' ', words)}: {run.Everything}\n{cluster.Log}");
        return run.Text;
    }

    public static async Task<JsonElement> AskJsonAsync(this RealCluster cluster, params string[] words) =>
        JsonElement.Parse(await cluster.AskAsync([.. words, "-f", "json"]));

    /// <summary>Runs <c>rados</c>, which must succeed.</summary>
    public static async Task<string> RadosAsync(this RealCluster cluster, params string[] words)
    {
        var run = await CephRun.RunAsync(cluster.Inside("rados", ["-c", cluster.Conf, .. words]), default, Token);
        Assert.True(run.ExitCode == 0, $"rados {string.Join(' ', words)}: {run.Everything}\n{cluster.Log}");
        return run.Text;
    }

    /// <summary>Starts a program that can use python3-rados. Its first argument is the configuration file.</summary>
    public static Process StartPython(this RealCluster cluster, string program, params string[] arguments)
    {
        var info = new ProcessStartInfo("/usr/bin/python3", ["-c", program, cluster.Conf, .. arguments]);
        info.RedirectStandardOutput = info.RedirectStandardError = true;
        return cluster.Children.Add("python", ProcessorAccount.Start(info));
    }

    /// <summary>Waits until a program of <see cref="StartPython"/> exits. It must have printed something.</summary>
    public static async Task<string> OutputOfAsync(this RealCluster cluster, Process python)
    {
        await python.WaitForExitAsync(Token).WaitAsync(PythonTimeout, Token);
        var output = await python.StandardOutput.ReadToEndAsync(Token);
        Assert.True(output.Length > 0, $"{await python.StandardError.ReadToEndAsync(Token)}\n{cluster.Log}");
        return output;
    }

    public static Task UntilAsync(this RealCluster cluster, Func<string, bool> isRight, string what, params string[] words) =>
        Eventually.SeeAsync(() => cluster.AskAsync(words), isRight, what, Token);

    /// <summary>Waits until Ceph's CLI sees a quorum of this size.</summary>
    public static Task UntilQuorumAsync(this RealCluster cluster, int count) => Eventually.SeeAsync(
        async () => ((await cluster.CephAsync(["quorum_status", "-f", "json"])).Text, cluster.Log),
        seen => seen.Text.Length > 0 && JsonElement.Parse(seen.Text).GetProperty("quorum").GetArrayLength() == count,
        $"{count} monitors are in the quorum",
        Token);

    public static Task<JsonElement> UntilManagerAsync(this RealCluster cluster, Func<JsonElement, bool> isRight, string what) =>
        Eventually.SeeAsync(() => cluster.AskJsonAsync("mgr", "dump"), isRight, what, Token);

    /// <summary>Every mgrmap since an epoch, the newest included.</summary>
    public static async Task<IReadOnlyList<JsonElement>> ManagerMapsSinceAsync(this RealCluster cluster, int epoch)
    {
        var newest = (await cluster.AskJsonAsync("mgr", "dump")).GetProperty("epoch").GetInt32();
        List<JsonElement> maps = [];
        for (var at = epoch; at <= newest; at++)
        {
            maps.Add(await cluster.AskJsonAsync("mgr", "dump", $"{at}"));
        }

        return maps;
    }

    /// <summary>The files that a monitor has mapped into its memory.</summary>
    public static IEnumerable<string> FilesMappedBy(this RealCluster cluster, string monitor) =>
        File.ReadLines($"/proc/{cluster.Children[$"mon.{monitor}"].Id}/maps")
            .Select(static line => line[(line.LastIndexOf("  ", StringComparison.Ordinal) + 2)..]);

    private static ProcessStartInfo Mgrp(string[] arguments) => MgrpProgram.StartInfo(ManagerProcess.Mgrp, arguments);
}
