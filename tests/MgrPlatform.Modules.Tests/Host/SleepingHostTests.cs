using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The host's idle timer does not fire in these tests, so only an event can wake it.</summary>
[Collection(AloneCollection.Name)]
public sealed class SleepingHostTests
{
    private const string Manifest = """{ "name": "quiet", "language": "python", "sandbox": false, "limits": { "memory_mib": 100 } }""";

    private const string Source = """
        import os, threading
        from mgr_module import MgrModule

        class Module(MgrModule):
            def serve(self):
                gate = os.path.join(os.path.dirname(__file__), "..", "..", "gate")
                if not os.path.exists(gate):
                    os.mkfifo(gate)
                open(gate).read()
                self.leak = b"x" * (200 << 20)
                threading.Event().wait()
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_saved_file_and_a_leak_wake_the_host()
    {
        HostSignals? signals = null;
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "quiet", "plugin.json", Manifest);
                TestModuleHost.WriteFile(plugins, "quiet", "module.py", Source);
                backend.Enable("quiet");
            },
            static options => options with { IdleInterval = TimeSpan.FromDays(20) },
            configure: services => services.AddSingleton<Action<FeatureRegistry>>(
                provider => _ => signals = provider.GetRequiredService<HostSignals>()));
        await test.UntilRunningAsync("quiet");
        var gate = Path.Combine(test.Folder, "gate");
        Task UntilAsleepAsync() => Eventually.SeeAsync(() => File.Exists(gate) && signals!.WasIdle, static idle => idle, "asleep", Token);

        await UntilAsleepAsync();
        await new FileStream(gate, FileMode.Open, FileAccess.Write, FileShare.ReadWrite).DisposeAsync();
        var restarted = await test.UntilAsync("quiet", static status => status is { Restarts: 1, State: ModuleState.Running }, "restarted");
        Assert.Contains("its limit is 100 MiB", restarted.RestartReason, StringComparison.Ordinal);

        await UntilAsleepAsync();
        test.WriteFile("quiet", "module.py", "not Python !");
        var refused = await test.UntilAsync("quiet", static status => status.ReloadProblem.Length > 0, "reloaded");
        Assert.Contains("SyntaxError", refused.ReloadProblem, StringComparison.Ordinal);
    }
}
