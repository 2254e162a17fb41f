using MgrPlatform.Modules.Tests.Host;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Schedules;

public sealed class SidecarOutageTests
{
    private const string OwnData = """ "capabilities": {"store": ["*"], "health": true} """;

    [Theory]
    [InlineData(true, OwnData, "", false)]
    [InlineData(false, OwnData, "", true)]
    [InlineData(true, OwnData, "'clog'", true)]
    [InlineData(true, """ "capabilities": {"documents": ["df"]} """, "", true)]
    [InlineData(true, """ "capabilities": {"commands": ["osd df"]} """, "", true)]
    [InlineData(true, """ "capabilities": {"remote": ["other.usage"]} """, "", true)]
    [InlineData(true, """ "capabilities": {"options": ["other"]} """, "", true)]
    [InlineData(true, """ "capabilities": {"call_routes": true} """, "", true)]
    [InlineData(true, """ "sandbox": {"network": {"connect": [9283]}} """, "", true)]
    [InlineData(true, """ "sandbox": false """, "", true)]
    public async Task A_schedule_waits_for_current_data_unless_its_module_in_a_sidecar_can_get_none(
        bool isSidecar, string fields, string notifyTypes, bool waits)
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                var folder = Directory.CreateDirectory(Path.Combine(plugins, "sweeper")).FullName;
                File.WriteAllText(Path.Combine(folder, "plugin.json"), $$"""{"name": "sweeper", "language": "python", {{fields}} }""");
                File.WriteAllText(Path.Combine(folder, "module.py"), $"""
                    from mgr_module import MgrModule
                    from mgrp import every

                    class Module(MgrModule):
                        NOTIFY_TYPES = [{notifyTypes}]

                        @every("1h")
                        def sweep(self): pass
                    """);
                backend.Enable("sweeper");
                backend.Publish("stats_status", """{"collecting": true}""");
            },
            options => options with { IsSidecar = isSidecar });
        await using var host = new PlannerHost(test);
        await test.UntilRunningAsync("sweeper");

        var run = host.SayAsync("module schedule run sweeper sweep");

        if (waits)
        {
            Assert.Equal("OSD statistics", $"{(await host.RowAsync("module schedule ls", "sweep"))["waiting_for"]}");
            test.Backend.Publish("stats_status", """{"collecting": false}""");
        }

        Assert.EndsWith("has run", (await run).Status, StringComparison.Ordinal);
    }
}
