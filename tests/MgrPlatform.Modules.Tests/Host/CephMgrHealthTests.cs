using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary><c>ModuleHealthTests</c> of the interop tests compares these codes with those of ceph-mgr.</summary>
[Trait("tier", "slow")]
public sealed class CephMgrHealthTests
{
    private const string CannotRun = "can_run = staticmethod(lambda: (False, 'no transport'))\n    ";

    [Theory]
    [InlineData("import a_library_that_is_absent", "MGR_MODULE_DEPENDENCY")]
    [InlineData("def __init__(self, *arguments): 1 / 0", "MGR_MODULE_DEPENDENCY")]
    [InlineData(CannotRun + "def __init__(self, *arguments): 1 / 0", "MGR_MODULE_DEPENDENCY")]
    [InlineData(CannotRun + "def serve(self): 1 / 0", "MGR_MODULE_DEPENDENCY")]
    [InlineData("def serve(self): 1 / 0", "MGR_MODULE_ERROR")]
    public async Task A_module_for_ceph_mgr_that_is_down_is_an_error_only_if_it_could_run(string body, string code)
    {
        await using var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "m", "module.py", $"import mgr_module\nclass Module(mgr_module.MgrModule):\n    {body}");
                backend.Enable("m");
            },
            static options => options with { Restarts = options.Restarts with { Restarts = 0 } });
        await test.UntilAsync("m", static status => status.State is ModuleState.Failed or ModuleState.Unsupported, "down");

        // A module that cannot run is also named while its first run lasts, and that line has only the reason of can_run.
        var reason = test.Module("m").Reason;
        var checks = await Eventually.SeeAsync(
            () => test.Backend.Checks,
            checks => checks.Values.Any(check => check.Summary.EndsWith(reason, StringComparison.Ordinal)),
            "health names it",
            TestContext.Current.CancellationToken);

        Assert.Equal([code], checks.Keys);
    }
}
