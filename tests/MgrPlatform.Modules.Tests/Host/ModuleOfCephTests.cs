using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A module without a manifest, and what an operator does with it.</summary>
public sealed class ModuleOfCephTests
{
    private const string Code = """
        import json
        from mgr_module import MgrModule

        class Module(MgrModule):
            MODULE_OPTIONS = [{'name': 'level', 'type': 'int', 'default': 3, 'min': 1, 'max': 9, 'desc': 'How loud'}]
            COMMANDS = [{'cmd': 'echo name=word,type=CephString'}, {'cmd': 'crash post'}]

            def handle_command(self, inbuf, cmd):
                self.log.warning('got %s', inbuf or cmd['word'])
                return 0, json.dumps([cmd.get('word'), sum(map(len, self.get_store_prefix('').values()))]), ''
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_Ceph_module_gets_unconverted_arguments_and_a_store_larger_than_one_message()
    {
        await using var test = await StartAsync();
        await test.Backend.SetStoreAsync("mgr/plain/large", new string('x', 20_000_000), Token);
        await EnableAsync(test);

        Assert.Equal("[7, 20000000]", (await test.CallAsync("echo", ("word", 7))).OutputText.Trim());
    }

    [Fact]
    public async Task A_crash_report_is_delivered_once_when_the_module_that_receives_it_starts()
    {
        await using var test = await StartAsync();
        test.WriteFile("faulty", "module.py", "from mgr_module import MgrModule\nclass Module(MgrModule):\n    def serve(self): 1 / 0\n");
        await test.UntilAsync("faulty", static module => module.State == ModuleState.Disabled, "found");
        test.Backend.Enable("faulty");
        await test.UntilAsync("faulty", static module => module.Restarts >= 2, "restarted twice");

        await EnableAsync(test);

        var log = await Eventually.SeeAsync(() => test.Logs("plain"), static log => log.Contains("crash_id"), "a report comes", Token);
        var report = JsonElement.Parse(Assert.Single(log.Split('\n'), static line => line.Contains("crash_id")).Split("got ")[1]);
        Assert.Equal("faulty", report.GetProperty("mgr_module").GetString());
        Assert.Equal("mgr.x module faulty", report.GetProperty("entity_name").GetString()); // 16.2 shows only this field.
        Assert.Equal("ZeroDivisionError", report.GetProperty("mgr_python_exception").GetString());
    }

    [Fact]
    public async Task Module_logs_continue_from_the_cursor_of_the_previous_reply()
    {
        await using var test = await StartAsync();
        await EnableAsync(test);
        async Task<JsonElement> AfterAsync(long seen) =>
            JsonElement.Parse((await test.CallAsync("module logs", ("module", "plain"), ("after", seen))).OutputText);
        var next = (await AfterAsync(0)).GetProperty("next").GetInt64();

        await test.CallAsync("echo", ("word", "news"));

        var news = await Eventually.SeeAsync(
            () => AfterAsync(next), static read => read.GetRawText().Contains("got news"), "it is logged", Token);
        Assert.DoesNotContain("Starting", $"{news}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Module_options_are_shown_and_a_purge_needs_a_disabled_module_and_confirmation()
    {
        await using var test = await StartAsync();
        await EnableAsync(test);
        await test.Backend.SetOptionAsync("mgr/plain/level", "5", Token);
        await test.Backend.SetStoreAsync("mgr/plain/key", "its", Token);
        await test.Backend.SetStoreAsync("mgr/plainer/key", "another's", Token);
        Task<CommandResult> PurgeAsync(bool sure) => test.CallAsync("module purge", ("module", "plain"), ("yes_i_really_mean_it", sure));

        Assert.Matches(@"level +int +5 +3 +1\.\.9 +How loud", (await test.CallAsync("module options", ("module", "plain"))).OutputText);
        Assert.Equal(-Errno.Busy, (await PurgeAsync(true)).Code);
        test.Backend.Disable("plain");
        Assert.Equal(-Errno.PermissionDenied, (await PurgeAsync(false)).Code);
        Assert.Equal(0, (await PurgeAsync(true)).Code);

        Assert.Empty(test.Backend.Options);
        Assert.Equal(["mgr/plainer/key"], test.Backend.Store.Keys.Where(static key => key.EndsWith("/key", StringComparison.Ordinal)));
    }

    private static Task<TestModuleHost> StartAsync() =>
        TestModuleHost.StartAsync(static (plugins, _) => TestModuleHost.WriteFile(plugins, "plain", "module.py", Code));

    private static Task<ModuleStatus> EnableAsync(TestModuleHost test)
    {
        test.Backend.Enable("plain");
        return test.UntilRunningAsync("plain");
    }
}
