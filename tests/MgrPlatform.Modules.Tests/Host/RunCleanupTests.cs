using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The host releases what it holds for a run when the run exits.</summary>
[Collection(AloneCollection.Name)] // A listing of the timers can miss one while other tests delete theirs.
public sealed class RunCleanupTests
{
    private const string Timers = "/proc/self/timers";

    private const string Manifest =
        """{ "name": "images", "sandbox": false, "version": "1.0.0", "language": "python", "capabilities": { "rados": true } }""";

    private const string Source = """
        from mgr_module import MgrModule
        from mgrp_runtime import host

        host.current().rados_login()

        class Module(MgrModule):
            pass
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_CPU_alarm_of_a_run_is_deleted()
    {
        Assert.SkipUnless(File.Exists(Timers), "the kernel does not list timers");
        await using var test = await StartAsync();
        test.Backend.Enable("images");
        var process = (await test.UntilRunningAsync("images")).ProcessId!.Value;
        var clock = $"ClockID: {(~process << 3) | 2}";
        Assert.Contains(clock, await File.ReadAllLinesAsync(Timers, Token));

        await test.Host.DisposeAsync();

        Assert.DoesNotContain(clock, await File.ReadAllLinesAsync(Timers, Token));
    }

    [Fact]
    public async Task A_disabled_module_that_asked_for_librados_while_it_was_inspected_can_be_observed()
    {
        await using var test = await StartAsync();
        Assert.Null((await test.Host.DescribeAsync("images", Token)).Problem);

        var result = await test.CallAsync("module mode", ("module", "images"), ("mode", "observe"));

        Assert.True(result.IsSuccess, result.Status);
    }

    private static Task<TestModuleHost> StartAsync() => TestModuleHost.StartAsync(
        static (plugins, _) =>
        {
            TestModuleHost.WriteFile(plugins, "images", "plugin.json", Manifest);
            TestModuleHost.WriteFile(plugins, "images", "module.py", Source);
        },
        static options => options with { Rados = new RadosLogin("mgr.x", "ceph", null, ImmutableSortedDictionary<string, string>.Empty) });
}
