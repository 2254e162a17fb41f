using System.Globalization;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>Real modules in a cgroup of 400 MiB whose files the test writes. Memory is scarce from 320 MiB and low from 360 MiB.</summary>
public sealed class TotalMemoryTests : IDisposable
{
    // A warm module on a standby handles no commands, so a thread waits for a file.
    private const string Code = """
        import os, threading
        from mgr_module import MgrModule

        class Module(MgrModule):
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.kept = []
                self.stopped = threading.Event()
                threading.Thread(target=self.leak, daemon=True).start()

            def leak(self):
                while not self.stopped.wait(0.02):
                    if os.path.exists('TRIGGER'):
                        self.kept.append(b'x' * (1 << 20))

            def shutdown(self):
                self.stopped.set()
        """;

    private readonly string _root = Directory.CreateTempSubdirectory("mgrp-cgroup-").FullName;

    public TotalMemoryTests()
    {
        File.WriteAllText(Path.Combine(_root, "cgroup"), "0::/\n");
        File.WriteAllText(Path.Combine(_root, "memory.max"), $"{400 << 20}\n");
        File.WriteAllText(Path.Combine(_root, "memory.stat"), "active_file 0\ninactive_file 0\n");
        SetUsed(100);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_full_cgroup_is_reported_until_a_module_grows_and_then_only_that_module_is_restarted()
    {
        await using var test = await TestModuleHost.StartAsync(Install("child"), configure: Inject);
        await UntilScoredAsync(test);

        SetUsed(370);
        await UntilCheckAsync(test, "MGR_MEMORY_LOW", "The cgroup of the manager is near its memory limit (370 of 400 MiB used)");
        Leak();

        await UntilCheckAsync(test, "MGR_MODULE_RESTARTED", "Module 'leaky' has failed: it grew by ");
        Assert.Equal(1, test.Module("stable").Runs);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_warm_module_that_grows_on_a_standby_is_restarted()
    {
        await using var test = await TestModuleHost.StandByAsync(Install("child"), Inject);
        await UntilScoredAsync(test);

        SetUsed(370);
        Leak();

        var status = await test.UntilAsync("leaky", static status => status.Runs > 1, "restarted");
        Assert.Contains("the manager's cgroup was running out of memory (370 of 400 MiB used)", status.LastError, StringComparison.Ordinal);
        Assert.Equal(1, test.Module("stable").Runs);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task In_a_sidecar_the_shared_process_is_restarted_and_the_module_that_grew_is_named()
    {
        await using var test = await TestModuleHost.StartAsync(
            Install("shared"), static options => options with { IsSidecar = true }, configure: Inject);
        await UntilScoredAsync(test);
        Assert.SkipUnless(test.Module("leaky").IsShared, "the shared process needs libpython");

        SetUsed(370);
        await UntilCheckAsync(test, "MGR_MEMORY_LOW", "The cgroup of the sidecar");
        Leak();

        await UntilCheckAsync(test, "MGR_MODULE_SHARED", "Module 'leaky' has crashed mgrp-shared");
        await UntilCheckAsync(test, "MGR_MODULE_SHARED", "the sidecar's cgroup was running out of memory");
        Assert.Equal(0, test.Module("stable").Restarts);
    }

    private static int ScoreOf(int process) =>
        int.Parse(File.ReadLines($"/proc/{process}/oom_score_adj").First(), CultureInfo.InvariantCulture);

    /// <summary>Waits until both modules are loaded, and the kernel would kill them before the host.</summary>
    private static async Task UntilScoredAsync(TestModuleHost test)
    {
        var expected = Math.Min(ScoreOf(Environment.ProcessId) + 500, 1000);
        foreach (var name in new[] { "leaky", "stable" })
        {
            await test.UntilAsync(
                name,
                status => status is { State: ModuleState.Running or ModuleState.Warm, ResidentBytes: > 0, ProcessId: { } id }
                    && ScoreOf(id) == expected,
                "preferred by the OOM killer");
        }
    }

    private static async Task UntilCheckAsync(TestModuleHost test, string code, string text) => await Eventually.SeeAsync(
        () => string.Join('\n', test.Backend.Checks.Where(check => check.Key == code).SelectMany(static check => check.Value.Detail)),
        details => details.Contains(text, StringComparison.Ordinal),
        $"{code} contains {text}",
        Token);

    private Action<string, MemoryBackend> Install(string isolation) => (plugins, backend) =>
    {
        foreach (var name in new[] { "leaky", "stable" })
        {
            var code = Code.Replace("TRIGGER", Path.Combine(_root, name), StringComparison.Ordinal);
            TestModuleHost.WriteFile(plugins, name, "module.py", code);
            TestModuleHost.WriteFile(
                plugins, name, "plugin.json",
                $$"""{"name": "{{name}}", "language": "python", "standby": "warm", "isolation": "{{isolation}}"}""");
        }

        backend.Enable("leaky", "stable");
    };

    private void Inject(IServiceCollection services) => services.AddSingleton(new ContainerMemory(Path.Combine(_root, "cgroup"), _root));

    private void Leak() => File.WriteAllText(Path.Combine(_root, "leaky"), "");

    private void SetUsed(int mib) => TestModuleHost.WriteFile(_root, "", "memory.current", $"{mib << 20}\n");
}
