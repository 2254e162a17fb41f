using System.Text.Json.Nodes;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Actions;

/// <summary>Real runners: the action log names the work that sent each command.</summary>
public sealed class TriggerTests
{
    private const string Python = """
        import threading
        from mgr_module import CLIWriteCommand, MgrModule

        class Module(MgrModule):
            NOTIFY_TYPES = ['osd_map']
            asked, served = threading.Event(), threading.Event()
            notified = False

            def flag(self, key):
                return self.mon_command({'prefix': 'health mute', 'code': key})

            def serve(self):
                self.asked.wait()
                self.flag('from-serve')  # While the command is still running.
                self.served.set()

            def notify(self, notify_type, notify_id):
                if not self.notified:  # The first map is both a change and the notification that every new run gets.
                    self.notified = True
                    self.flag('from-notify')

            @CLIWriteCommand('flagger go')
            def go(self):
                'Set flags'
                self.asked.set()
                self.served.wait()
                self.remote('flagger', 'flag', 'from-remote')
                return self.flag('from-command')
        """;

    private const string JavaScript = """
        import { defineModule } from 'mgrp';

        let sent;
        export default defineModule({
          commands: {
            'flagger go': {
              desc: 'Set a flag', perm: 'rw',
              handler: async (_, mgr) => (await mgr.sendCommand({ prefix: 'health mute', code: 'from-command' })).stdout,
            },
          },
          notify: { osd_map: (_, mgr) => sent ??= mgr.sendCommand({ prefix: 'health mute', code: 'from-notify' }) },
        });
        """;

    private const string ByCommand = "command 'flagger go' by client.admin: health mute code=from-command";
    private const string ByNotification = "notification osd_map: health mute code=from-notify";

    [Fact]
    public Task Python_reports_its_triggers() => RunAsync(
        "python",
        "module.py",
        Python,
        ["serve: health mute code=from-serve", "remote call by flagger: health mute code=from-remote", ByCommand, ByNotification]);

    [Fact]
    public Task Triggers_are_inferred_for_a_runner_that_reports_none() =>
        RunAsync("javascript", "index.mjs", JavaScript, [ByCommand, ByNotification]);

    private static async Task RunAsync(string language, string file, string code, string[] expected)
    {
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "flagger", file, code);
            TestModuleHost.WriteFile(plugins, "flagger", "plugin.json", $$"""
                {"name": "flagger", "held_changes": "succeed", "language": "{{language}}", "entry": "{{file}}",
                 "capabilities": {"commands": ["health mute"], "remote": ["*"], "documents": ["osd_map"]} }
                """);
            backend.Enable("flagger");
        });
        await test.UntilRunningAsync("flagger");
        Assert.True((await test.CallAsync("module mode", ("module", "flagger"), ("mode", "observe"))).IsSuccess);

        var result = await test.CallAsync("flagger go");
        test.Backend.Publish("osd_map", "{}");

        var listed = await Eventually.SeeAsync(
            ListAsync, actions => actions.Count == expected.Length, "all are listed", TestContext.Current.CancellationToken);
        Assert.Equal(expected, listed.Select(static action => $"{action!["trigger"]}: {action["command"]}"));
        Assert.Equal(0, result.Code);
        Assert.Contains($"observe mode: {expected.Length - 1} change(s) recorded and not sent", result.Status, StringComparison.Ordinal);
        Assert.Empty(test.Backend.Sent);

        async Task<JsonArray> ListAsync() =>
            JsonNode.Parse((await test.CallAsync("module actions", ("module", "flagger"), ("format", "json"))).OutputText)!.AsArray();
    }
}
