using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Profiling;

[Trait("tier", "slow")]
public sealed class ProfileAfterReloadTests
{
    private const string Manifest = """{"name": "m", "language": "python", "limits": {"memory_mib": 200}}""";

    private const string Code = """
        from mgr_module import CLIReadCommand, MgrModule

        class Module(MgrModule):
            @CLIReadCommand("grow")
            def grow(self):
                self.ballast = b"x" * (145 << 20)
                return 0, "", ""
        """;

    [Fact]
    public async Task The_memory_of_the_previous_run_does_not_count()
    {
        // The interval is long enough for the reload and the profile to fall between two measurements.
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "m", "plugin.json", Manifest);
                TestModuleHost.WriteFile(plugins, "m", "module.py", Code);
                backend.Enable("m");
            },
            static options => options with { AccountInterval = TimeSpan.FromSeconds(3) });
        await test.UntilRunningAsync("m");
        await test.CallAsync("grow");
        await test.UntilAsync("m", static status => status.ResidentBytes > 145 << 20, "measured");
        Assert.Equal(0, (await test.CallAsync("module reload", ("module", "m"))).Code);

        var profile = await test.CallAsync("module profile", ("module", "m"), ("kind", "memory"), ("seconds", 1));

        Assert.True(profile.Code == 0, profile.Status);
    }
}
