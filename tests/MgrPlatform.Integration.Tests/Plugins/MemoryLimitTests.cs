using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>A manager in a real cgroup of 1 GiB. No module reaches its own limit, which is 2 GiB.</summary>
[Trait("matrix", "full")]
public sealed class MemoryLimitTests : IDisposable
{
    private const string Code = """
        import os, time
        from mgr_module import MgrModule

        class Module(MgrModule):
            def serve(self):
                kept = [b'x' * (INITIAL << 20)]
                while True:
                    time.sleep(0.1)
                    if os.path.exists('TRIGGER'):
                        kept.append(b'x' * (STEP << 20))
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-test-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Trigger => Path.Combine(_folder, "trigger");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task With_three_leaking_modules_the_manager_stays_active_and_health_names_each_of_them()
    {
        string[] leaking = ["leak_a", "leak_b", "leak_c"];
        Array.ForEach(leaking, name => Install(name, initialMib: 0, stepMib: 1));
        await using var cgroup = ChildCgroup.Create(1L << 30);
        await using var dev = await StartAsync(cgroup);
        await EnableModulesAsync();
        var before = await ActiveManagerAsync();

        await File.WriteAllTextAsync(Trigger, "", Token);

        foreach (var name in leaking)
        {
            await UntilHealthAsync($"Module '{name}' has failed: it grew by ");
        }

        var health = await UntilHealthAsync(" of 1024 MiB used)");
        TestContext.Current.TestOutputHelper!.WriteLine(health);
        Assert.Equal(0, cgroup.OomKills);
        Assert.Equal(before, await ActiveManagerAsync());
        Assert.DoesNotContain("'stable'", health, StringComparison.Ordinal);
        Assert.Equal(0, await dev.SignalAsync("INT"));
    }

    private void Install(string name, int initialMib, int stepMib)
    {
        var plugins = Path.Combine(_folder, "plugins");
        var code = Code.Replace("TRIGGER", Trigger, StringComparison.Ordinal)
            .Replace("INITIAL", $"{initialMib}", StringComparison.Ordinal)
            .Replace("STEP", $"{stepMib}", StringComparison.Ordinal);
        TestModuleHost.WriteFile(plugins, name, "module.py", code);
        TestModuleHost.WriteFile(
            plugins, name, "plugin.json", $$$"""{"name": "{{{name}}}", "language": "python", "limits": {"memory_mib": 2048}}""");
    }

    /// <summary>The largest module is one that does not leak.</summary>
    private Task<DevProcess> StartAsync(ChildCgroup cgroup)
    {
        Install("stable", initialMib: 200, stepMib: 0);
        var start = Mgrp.StartInfo(_folder, "dev", "--mgrs", "1", "--plugin-path", "plugins");
        return DevProcess.StartUntilAsync(cgroup.Enclose(start), "READY");
    }

    private async Task EnableModulesAsync()
    {
        var names = Directory.GetDirectories(Path.Combine(_folder, "plugins")).Select(static folder => Path.GetFileName(folder)).ToList();
        foreach (var name in names)
        {
            var run = await Mgrp.RunAsync(_folder, "ceph", "mgr", "module", "enable", name, "--force");
            Assert.True(run.ExitCode == 0, run.Everything);
        }

        await Eventually.SeeAsync(
            () => DevProcess.JsonAsync(_folder, "module", "ls"),
            list => names.TrueForAll(name =>
                list.AsArray().Any(module => $"{module!["name"]}" == name && $"{module["state"]}" == "running")),
            "the modules run",
            Token);
    }

    private async Task<string> ActiveManagerAsync()
    {
        var map = await DevProcess.JsonAsync(_folder, "mgr", "dump");
        Assert.True(map["available"]!.GetValue<bool>());
        return $"{map["active_gid"]} since {map["active_change"]}";
    }

    private Task<string> UntilHealthAsync(string text) => Eventually.SeeAsync(
        async () => (await Mgrp.RunAsync(_folder, "ceph", "health", "detail")).Output,
        health => health.Contains(text, StringComparison.Ordinal),
        $"health contains {text}",
        Token);
}
