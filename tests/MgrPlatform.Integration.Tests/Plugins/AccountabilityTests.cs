using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>Observe mode, the action log, the audit log and the admin socket, on a dev cluster.</summary>
public sealed class AccountabilityTests
{
    private const string Flagger = """
        import subprocess, sys
        from mgr_module import CLIWriteCommand, MgrModule

        CLIENT = '''
        import socket, sys
        with socket.socket(socket.AF_UNIX) as s:
            s.connect(sys.argv[1])
            s.sendall(b'{"prefix": "version"}\\n')
            print(s.makefile('rb').read()[4:].decode())
        '''

        class Module(MgrModule):
            @CLIWriteCommand('flagger set')
            def set(self):
                'Set noout'
                return self.mon_command({'prefix': 'osd set', 'key': 'noout'})

            @CLIWriteCommand('flagger socket')
            def socket(self, path: str):
                'Ask an admin socket for its version, from a child that has a new session and no environment'
                client = [sys.executable, '-S', '-c', CLIENT, path]
                return 0, subprocess.run(client, env={}, start_new_session=True, capture_output=True, text=True).stdout, ''
        """;

    [Fact]
    public async Task The_mode_and_the_actions_survive_a_failover_and_the_audit_log_names_the_module()
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { HasBundledModules = false, Managers = 2 }, Add);
        await cluster.EnableAsync("flagger");
        await cluster.AskAsync("module mode flagger observe");
        await cluster.AskAsync("flagger set");
        var before = await cluster.AskAsync("module actions flagger");
        Assert.Matches(@"Z +command 'flagger set' by client\.admin +observed +osd set key=noout\n$", before);

        await cluster.FailOverAsync("flagger");

        Assert.Equal(before, await cluster.AskAsync("module actions flagger"));
        Assert.Contains("running (observe)", await cluster.RowAsync("flagger"), StringComparison.Ordinal);
        await cluster.AskAsync("flagger set");
        Assert.DoesNotContain("noout", await cluster.AskAsync("osd dump"), StringComparison.Ordinal);

        await cluster.AskAsync("module mode flagger act");
        await cluster.AskAsync("flagger set");
        Assert.Contains("noout", await cluster.AskAsync("osd dump"), StringComparison.Ordinal);
        var actions = (await cluster.JsonAsync("module actions flagger")).AsArray();
        Assert.Equal(["observed", "observed", "ok"], actions.Select(static action => $"{action!["result"]}"));
        await cluster.UntilTextAsync(
            "log last 100 info audit", "module='flagger' trigger=[command 'flagger set' by client.admin] cmd=[osd set key=noout]");
    }

    [Fact]
    public async Task The_admin_sockets_refuse_a_modules_process_and_the_audit_log_has_each_clients_pid()
    {
        await using var cluster = await InProcessCluster.StartBareAsync(Add);
        await cluster.EnableAsync("flagger");
        var sockets = Directory.GetFiles(Path.Combine(cluster.Folder, ".mgrp"), "*.asok", SearchOption.AllDirectories);
        var manager = Assert.Single(sockets, static path => path.EndsWith("/mgr.x.asok", StringComparison.Ordinal));

        foreach (var socket in sockets)
        {
            Assert.StartsWith(
                "ERROR: (13) Permission denied\naccess denied: the process belongs to module 'flagger'",
                await cluster.AskAsync($"flagger socket {socket}"),
                StringComparison.Ordinal);
        }

        var run = await cluster.MgrpCephAsync("daemon", manager, "module", "mode", "flagger", "observe");
        Assert.True(run.ExitCode == 0, run.Everything);
        var audit = (await cluster.UntilTextAsync("log last 100 info audit", "\"prefix\":\"module mode\"")).OutputText;
        Assert.Matches(@"from='admin socket pid=\d+ uid=\d+': access denied: the process belongs to module 'flagger'", audit);
        Assert.Matches(@"from='admin socket pid=\d+ uid=\d+' entity='admin socket' cmd=\[\{""prefix"":""module mode""", audit);
    }

    private static void Add(string plugins)
    {
        TestModuleHost.WriteFile(plugins, "flagger", "module.py", Flagger);
        TestModuleHost.WriteFile(
            plugins,
            "flagger",
            "plugin.json",
            """
            {"name": "flagger", "language": "python", "sandbox": false, "held_changes": "succeed",
             "capabilities": {"commands": ["osd set"]}}
            """);
    }
}
