using System.Diagnostics;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>The cells of <c>HostileTable</c> that say "manager": each is tried on a <c>mgrp dev</c> that may be lost.</summary>
[Trait("matrix", "full")]
public sealed class HostedHostileTests
{
    public static IEnumerable<TheoryDataRow<string, string>> Cells => HostileTable.Cells().Where(static cell => cell.Reach == "manager")
        .Select(static cell => new TheoryDataRow<string, string>(cell.Attack, cell.Runtime));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Cells))]
    public async Task A_misbehaving_module_with_host_isolation_affects_the_manager(string attack, string runtime)
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-hostile-").FullName;
        var language = runtime.Split(' ')[1];
        (await HostileTable.PrepareAsync(attack, runtime))(folder);
        var log = new ProcessLog(100);
        var start = Mgrp.StartInfo(folder, "dev", "--mgrs", "1", "--plugin-path", folder);
        if (File.Exists($"{start.FileName}-host"))
        {
            start.FileName += "-host"; // The NativeAOT manager would run the module in a child.
        }

        using var dev = log.Start(start, "dev");
        try
        {
            await UntilAsync(() => log.Count("dev", "READY") > 0);
            await CephAsync($"config set mgr mgr/evil_{language}/mode {attack} --force");
            await CephAsync($"mgr module enable evil_{language} --force");
            await Eventually.SeeAsync(() => CephAsync("-h evil"), static help => help.Output.Contains("hog"), "it is known", Token);
            var modules = Children(dev.Id);
            using var client = log.Start(Mgrp.StartInfo(folder, ["ceph", "evil", language, .. attack.Split(' ')]), "client");
            await (attack switch
            {
                "crash" or "exit" or "fault" => UntilAsync(() => dev.HasExited),
                "leak" => UntilAsync(() => Process.GetProcessById(dev.Id).WorkingSet64 > 1 << 30),
                "log" => UntilAsync(() => log.Count("dev", "xxxxxxxx") > 0),
                "fork" => UntilAsync(() => Children(dev.Id).Except(modules).Count() >= 5),
                "garbage" => UntilAsync(() => log.Count("dev", "Lost the monitor session") > 0),
                "huge line" => UntilAsync(() => modules.Except(Children(dev.Id)).Any()),
                _ => KeepsAThreadAsync(client),
            });
            client.Kill();
        }
        finally
        {
            dev.Kill(entireProcessTree: true);
            await dev.WaitForExitAsync(Token);
            Directory.Delete(folder, recursive: true);
        }

        Task<ToolRun> CephAsync(string words) => Mgrp.RunAsync(folder, ["ceph", .. words.Split(' ')]);

        Task UntilAsync(Func<bool> holds) => Eventually.SeeAsync(() => (holds(), log), static seen => seen.Item1, attack, Token);

        async Task KeepsAThreadAsync(Process client)
        {
            await client.WaitForExitAsync(Token);
            await CephAsync($"mgr module disable evil_{language}");
            await Eventually.SeeAsync(
                () => CephAsync("health detail"), static health => health.Output.Contains("MGR_MODULE_LEAK"), "it stays", Token);
        }
    }

    private static string[] Children(int process)
    {
        using var list = Process.Start(new ProcessStartInfo("pgrep", ["-P", $"{process}"]) { RedirectStandardOutput = true })!;
        return list.StandardOutput.ReadToEnd().Split('\n');
    }
}
