using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>What the manager says no to, how fast, and whether the answer helps.</summary>
public sealed class RefusalTests
{
    private const string Claimant = """
        from mgr_module import CLIReadCommand, MgrModule

        class Module(MgrModule):
            @CLIReadCommand('greet py')
            def greet(self):
                'Claim a command of somebody else'
                return 0, 'claimed', ''

            @CLIReadCommand('claimant alone')
            def alone(self):
                'Nobody else has this'
                return 0, 'mine', ''
        """;

    private const string Slow = """
        import os
        import threading
        from mgr_module import CLIReadCommand, MgrModule

        class Module(MgrModule):
            @CLIReadCommand('slow wait')
            def wait(self):
                'Take longer than allowed'
                self.log.warning('the command has begun')
                threading.Event().wait(600)
                return 0, 'too late', ''

            @CLIReadCommand('slow quit')
            def quit(self):
                'End the process'
                os._exit(3)
        """;

    [Fact]
    public async Task A_command_past_its_deadline_returns_ETIMEDOUT()
    {
        await using var cluster = await InProcessCluster.StartBareAsync(static plugins => AddSlow(plugins, deadline: "0.5"));
        await cluster.EnableAsync("slow");

        // A command that times out before it has begun is skipped, and then no stack can show it.
        await Eventually.SeeAsync(
            async () =>
            {
                var result = await cluster.SayAsync("slow wait");
                Assert.Equal(-Errno.TimedOut, result.Code);
                Assert.Contains("slow", result.Status, StringComparison.Ordinal);
                return await cluster.AskAsync("module logs slow --lines 500");
            },
            static log => log.Contains("the command has begun", StringComparison.Ordinal),
            "the module runs the command",
            TestContext.Current.CancellationToken);

        var mgrp = await cluster.MgrpCephAsync("slow", "wait");
        Assert.Equal(Errno.TimedOut, mgrp.ExitCode);
        Assert.StartsWith("Error ETIMEDOUT: ", mgrp.Error, StringComparison.Ordinal);
        Assert.True(cluster.Module("slow").Timeouts >= 2);
        await cluster.UntilAsync(
            "module logs slow --lines 500", result => Regex.IsMatch(result.OutputText, @"wait \(module\.py:\d+\)"),
            "the log has the culprit's stack");
    }

    [Fact]
    public async Task A_command_to_a_restarting_module_returns_EAGAIN_with_the_reason_immediately()
    {
        // The module stays down, and a manager that held the command would hold it until the client times out.
        var hour = TimeSpan.FromHours(1);
        var restarts = new RestartBudget { FirstDelay = hour, MaxDelay = hour };
        await using var cluster = await InProcessCluster.StartAsync(
            options => options with { AdjustManager = manager => manager with { Restarts = restarts, CommandTimeout = hour } },
            static plugins => AddSlow(plugins, deadline: "60"));
        await cluster.EnableAsync("slow");
        await cluster.SayAsync("slow quit");
        await cluster.UntilAsync("slow", status => status.State == ModuleState.Backoff, "waiting for its restart");

        var result = await cluster.SayAsync("slow wait");

        Assert.Equal(-Errno.TryAgain, result.Code);
        Assert.Contains("module 'slow' is being restarted; try again in a moment", result.Status, StringComparison.Ordinal);
        Assert.Contains("3", result.Status.Split('(', 2)[1], StringComparison.Ordinal); // The reason has the exit code.
        await cluster.AskAsync("fs status");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_unknown_command_returns_EINVAL_with_the_nearest_match()
    {
        (string Words, string Expected)[] mistakes =
        [
            ("fs statu", "matching commands: fs status"),
            ("fs stautus", "did you mean 'fs status'?"),
            ("osd statsu", "did you mean 'osd status'?"),
            ("webhok ls", "did you mean 'webhook ls'?"),
            ("no such words at all", "'help' lists all"),
        ];
        await using var cluster = await InProcessCluster.StartAsync();

        foreach (var (words, told) in mistakes)
        {
            var result = await cluster.SayAsync(words);
            Assert.Contains(told, result.Status, StringComparison.Ordinal);
            Assert.Equal(-Errno.Invalid, result.Code);

            var mgrp = await cluster.MgrpCephAsync(["--admin-daemon", cluster.Dev.Directory.AdminSocket("mgr.x"), .. words.Split(' ')]);
            Assert.Contains(told, Assert.Single(mgrp.Error.TrimEnd('\n').Split('\n')), StringComparison.Ordinal);
            Assert.Equal((Errno.Invalid, ""), (mgrp.ExitCode, mgrp.Output));
        }
    }

    [Fact]
    public async Task A_prefix_claimed_by_a_second_plugin_is_refused_with_the_reason()
    {
        await using var cluster = await InProcessCluster.StartBareAsync(plugins =>
        {
            TestModules.Copy("greeter_py", plugins);
            TestModuleHost.WriteFile(plugins, "claimant", "module.py", Claimant);
        });
        await cluster.EnableAsync("greeter_py");
        await cluster.EnableAsync("claimant");

        Assert.Equal("v1 hello world", await cluster.AskAsync("greet py"));
        Assert.Equal("mine\n", await cluster.AskAsync("claimant alone"));
        Assert.Matches("claimant .*greet py.*greeter_py", await cluster.AskAsync("module ls"));
        Assert.Contains("greeter_py", await cluster.AskAsync("module logs claimant"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broken_manifest_names_the_field()
    {
        (string Module, string Manifest, string Expected)[] mistakes =
        [
            ("perl", """{"name": "perl", "language": "perl"}""", "language: 'perl' is not one of python, javascript, dotnet"),
            ("limit", """{"name": "limit", "language": "python", "limits": {"memory_mib": "a"}}""",
                "limits.memory_mib: must be a whole number"),
            ("typo", """{"name": "typo", "language": "python", "capabilites": {}}""", "capabilites: unknown field"),
            ("renamed", """{"name": "other", "language": "python"}""", "name: 'other' must be the folder's name"),
            ("truncated", """{"name": "truncated", """, "plugin.json is not JSON: line 1"),
        ];
        await using var cluster = await InProcessCluster.StartBareAsync(plugins =>
        {
            foreach (var (module, manifest, _) in mistakes)
            {
                TestModules.Copy("greeter_py", plugins);
                Directory.Move(Path.Combine(plugins, "greeter_py"), Path.Combine(plugins, module));
                TestModuleHost.WriteFile(plugins, module, "plugin.json", manifest);
            }
        });

        await Task.WhenAll(mistakes.Select(mistake => AssertRefusedAsync(cluster, mistake.Module, mistake.Expected)));
    }

    [Theory]
    [InlineData("greeter_py")]
    [InlineData("greeter_py/module.py", Traits = ["matrix", "full"])]
    public async Task A_plugin_that_other_users_can_write_is_refused_with_the_reason(string open)
    {
        await using var cluster = await InProcessCluster.StartBareAsync(plugins =>
        {
            TestModules.Copy("greeter_py", plugins);
            var path = Path.Combine(plugins, open);
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.OtherWrite);
        });

        await AssertRefusedAsync(
            cluster, "greeter_py", $"{open} can be written by anybody, who could change what the manager runs; 'chmod go-w' it");

        var path = Path.Combine(cluster.Plugins, open);
        File.SetUnixFileMode(path, File.GetUnixFileMode(path) & ~UnixFileMode.OtherWrite);
        await cluster.AskAsync("module reload greeter_py");
        Assert.Equal("v1 hello world", await cluster.AskAsync("greet py"));
    }

    private static async Task AssertRefusedAsync(InProcessCluster cluster, string module, string told)
    {
        var refused = await cluster.SayAsync($"mgr module enable {module}");
        Assert.Equal(-Errno.NotFound, refused.Code);
        Assert.Contains(told, refused.Status, StringComparison.Ordinal);

        await cluster.AskAsync($"mgr module enable {module} --force");
        await cluster.UntilAsync(module, status => status.State == ModuleState.Failed, "refused");
        Assert.Contains("failed", await cluster.RowAsync(module), StringComparison.Ordinal);
        Assert.Contains(told, (await cluster.JsonAsync($"module info {module}"))["reason"]!.ToString(), StringComparison.Ordinal);
        await cluster.UntilTextAsync("health detail", told);
        var details = (await cluster.JsonAsync("health detail"))["checks"]!["MGR_MODULE_ERROR"]!["detail"]!.AsArray();
        Assert.Contains(details, detail => $"{detail!["message"]}".Contains(told, StringComparison.Ordinal));
        var result = await cluster.SayAsync("module reload " + module);
        Assert.Equal(-Errno.Invalid, result.Code);
        Assert.Contains(told, result.Status, StringComparison.Ordinal);
    }

    private static void AddSlow(string plugins, string deadline)
    {
        TestModuleHost.WriteFile(plugins, "slow", "module.py", Slow);
        TestModuleHost.WriteFile(
            plugins, "slow", "plugin.json",
            $$"""{"name": "slow", "language": "python", "limits": {"command_deadline_s": {{deadline}}, "concurrency": 4} }""");
    }
}
