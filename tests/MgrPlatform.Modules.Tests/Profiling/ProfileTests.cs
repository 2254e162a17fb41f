using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Tests.Sandbox;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Profiling;

/// <summary>Real runners in the sandbox. The cases for .NET also pin the private methods that its profiler calls.</summary>
public sealed class ProfileTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Trait("tier", "slow")]
    [InlineData("python", null, "planted.py:23", "hot_function (planted.py:")]
    [InlineData("dotnet", null, "Leaked[]", "Planted.HotFunction")]
    [InlineData("node", null, "leakingFunction (planted.mjs:13)", "hotFunction (planted.mjs:7)")]
    [InlineData("jint", null, null, "hotFunction (planted.mjs:")]
    [InlineData("python", 2, "planted.py:23", "hot_function (planted.py:", Traits = ["matrix", "full"])]
    [InlineData("dotnet", 2, "Leaked[]", "Planted.HotFunction", Traits = ["matrix", "full"])]
    [InlineData("node", 2, "leakingFunction (planted.mjs:13)", "hotFunction (planted.mjs:7)", Traits = ["matrix", "full"])]
    [InlineData("jint", 2, null, "hotFunction (planted.mjs:", Traits = ["matrix", "full"])]
    public async Task A_leak_and_a_hot_function_rank_first(string runtime, int? abi, string? leak, string hot)
    {
        await using var probe = await ProbeHost.StartAsync(runtime, abi);
        await probe.DoAsync("planted", "leak");
        var memory = ProfileAsync(probe, "memory", 1, Token);
        while (!memory.IsCompleted)
        {
            await probe.DoAsync("planted", "leak");
        }

        _ = probe.TryAsync("planted", "spin");
        var cpu = await ProfileAsync(probe, "cpu", 1, Token);
        var stacks = await ProfileAsync(probe, "stacks", null, Token);
        var status = probe.Status;
        await KillAsync(probe);

        Assert.Contains(leak ?? "Jint cannot attribute memory", FirstLocation(await memory), StringComparison.Ordinal);
        Assert.StartsWith(hot, FirstLocation(cpu), StringComparison.Ordinal);
        Assert.Contains("planted.", stacks.OutputText, StringComparison.OrdinalIgnoreCase);
        Assert.Equal((0, 0), (status.Restarts, status.Denied));
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("node", "blockedHandler (planted.mjs:")]
    [InlineData("jint", "blockedHandler (planted.mjs:")]
    [InlineData("python", "blocked_handler (planted.py:28)")]
    [InlineData("dotnet", "Planted.BlockedHandler")]
    public async Task A_blocked_handler_is_logged_at_its_deadline_and_shown_without_values(string runtime, string frame)
    {
        await using var probe = await ProbeHost.StartAsync(runtime, change: Limit("command_deadline_s", 1));

        var error = await probe.FailAsync("planted", "block");
        await UntilLoggedAsync(probe, frame);
        var stacks = await probe.Test.CallAsync("module profile", ("module", probe.Name), ("kind", "stacks"));
        await KillAsync(probe);

        Assert.Contains($"Look for its stack in 'ceph module logs {probe.Name}'", error, StringComparison.Ordinal);
        Assert.Matches(@"^In progress for [\d.]+ s: probe\n", stacks.OutputText);
        Assert.Contains(frame, stacks.OutputText, StringComparison.Ordinal);
        Assert.DoesNotContain("planted-value", stacks.OutputText, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Python_logs_its_stacks_even_while_native_code_holds_the_GIL()
    {
        await using var probe = await ProbeHost.StartAsync("python", change: Limit("command_deadline_s", 1));

        await probe.FailAsync("planted", "hold_gil");
        await UntilLoggedAsync(probe, "planted.py\", line 37");
        var stacks = await ProfileAsync(probe, "stacks", null, Token);
        await KillAsync(probe);

        Assert.EndsWith("'ceph module logs probe_py' shows its stacks", stacks.Status, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("python", "memory")]
    [InlineData("dotnet", "memory")]
    [InlineData("dotnet", "cpu")]
    [InlineData("node", "cpu")]
    [InlineData("jint", "cpu")]
    public async Task Only_one_profile_runs_at_a_time_and_it_stops_when_its_caller_leaves(string runtime, string kind)
    {
        await using var probe = await ProbeHost.StartAsync(runtime);
        using var caller = new CancellationTokenSource();
        var first = ProfileAsync(probe, kind, 240, caller.Token);
        await UntilLoggedAsync(probe, "for 240 s");

        Assert.Equal(-Errno.Busy, (await ProfileAsync(probe, kind, 1, Token)).Code);
        Assert.Equal(0, (await ProfileAsync(probe, "stacks", null, Token)).Code);
        await caller.CancelAsync();

        Assert.Equal(-Errno.Canceled, (await first).Code);
        Assert.Equal(0, (await ProfileAsync(probe, kind, 1, Token)).Code);
    }

    [Theory]
    [InlineData("python")]
    [InlineData("node", Traits = ["matrix", "full"])]
    [InlineData("jint", Traits = ["matrix", "full"])]
    [InlineData("dotnet", Traits = ["matrix", "full"])]
    public async Task A_reload_or_a_crash_ends_a_profile(string runtime)
    {
        await using var probe = await ProbeHost.StartAsync(runtime);

        var reloaded = ProfileAsync(probe, "cpu", 240, Token);
        await UntilLoggedAsync(probe, "for 240 s");
        Assert.Equal(0, (await probe.Test.CallAsync("module reload", ("module", probe.Name))).Code);
        Assert.EndsWith("it was reloaded or stopped during the profile; try again", (await reloaded).Status, StringComparison.Ordinal);

        var crashed = ProfileAsync(probe, "cpu", 239, Token);
        await UntilLoggedAsync(probe, "for 239 s");
        await KillAsync(probe);
        Assert.Equal($"cannot profile module '{probe.Name}': it has exited", (await crashed).Status);
    }

    [Fact]
    public async Task A_host_that_stops_does_not_wait_for_a_profile()
    {
        Task<CommandResult> profile;
        await using (var probe = await ProbeHost.StartAsync("python"))
        {
            profile = ProfileAsync(probe, "memory", 240, Token);
            await UntilLoggedAsync(probe, "for 240 s");
        }

        Assert.Equal(-Errno.TryAgain, (await profile).Code);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_module_that_hangs_while_loading_has_its_stacks_logged()
    {
        await using var probe = await ProbeHost.CreateAsync(
            "python", change: Limit("start_timeout_s", 3), prepare: static (plugins, _) =>
                TestModuleHost.WriteFile(plugins, "probe_py", "module.py", "import threading\nthreading.Event().wait()\n"));

        await UntilLoggedAsync(probe, "<module> (module.py:2)");

        Assert.Contains("loading timed out; its stacks follow", probe.Test.Logs(probe.Name), StringComparison.Ordinal);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("dotnet", "shared", "it shares its process")]
    [InlineData("jint", "shared", "\"threads\"")]
    [InlineData("jint", "host", "\"threads\"")]
    public async Task Only_Jint_is_profiled_in_a_process_with_other_modules(string runtime, string isolation, string expected)
    {
        await using var probe = await ProbeHost.StartAsync(runtime, change: manifest =>
        {
            manifest.Remove("sandbox");
            manifest["isolation"] = isolation;
        });

        var result = await ProfileAsync(probe, "stacks", null, Token);

        Assert.Contains(expected, result.OutputText + result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Memory_is_not_traced_near_the_limit_but_stacks_are_shown()
    {
        await using var probe = await ProbeHost.StartAsync("python", change: Limit("memory_mib", 64));

        Assert.Contains("mgr/probe_py/memory_mib", (await ProfileAsync(probe, "memory", 1, Token)).Status, StringComparison.Ordinal);
        Assert.Equal(0, (await ProfileAsync(probe, "stacks", null, Token)).Code);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_heap_with_too_many_objects_is_refused_and_the_module_survives()
    {
        await using var probe = await ProbeHost.StartAsync("dotnet", change: Limit("memory_mib", 300));
        await probe.DoAsync("planted", "crowd");

        Assert.Contains("too many objects", (await ProfileAsync(probe, "memory", 1, Token)).Status, StringComparison.Ordinal);
        Assert.Equal("System.Object[]", await probe.DoAsync("planted", "leak"));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_profile_of_deep_and_varied_stacks_stays_within_the_memory_limit_of_Node()
    {
        await using var probe = await ProbeHost.StartAsync("node", change: Limit("memory_mib", 160));
        await probe.DoAsync("planted", "branch");

        var cpu = await ProfileAsync(probe, "cpu", 10, Token);

        Assert.Contains("planted.mjs", FirstLocation(cpu), StringComparison.Ordinal);
        Assert.Equal(0, probe.Status.Restarts);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Python_survives_a_native_call_whose_traces_exceed_its_memory_limit()
    {
        await using var probe = await ProbeHost.StartAsync("python", change: Limit("memory_mib", 128));
        var memory = ProfileAsync(probe, "memory", 240, Token);
        await UntilLoggedAsync(probe, "for 240 s");

        await probe.DoAsync("planted", "crowd");

        Assert.Matches(@"ended early .* near planted\.py:\d+", $"{JsonNode.Parse((await memory).OutputText)!["note"]}");
        await probe.DoAsync("planted", "leak");
        Assert.Equal(0, probe.Status.Restarts);
    }

    private static Action<JsonObject> Limit(string name, int value) => manifest => manifest["limits"] = new JsonObject { [name] = value };

    private static Task<ModuleStatus> UntilLoggedAsync(ProbeHost probe, string text) =>
        probe.Test.UntilAsync(probe.Name, _ => probe.Test.Logs(probe.Name).Contains(text, StringComparison.Ordinal), $"logging {text}");

    private static string FirstLocation(CommandResult result) =>
        result.IsSuccess ? $"{JsonNode.Parse(result.OutputText)!["locations"]![0]!["name"]}" : result.Status;

    /// <summary>A host that stops would otherwise wait for the blocked handler.</summary>
    private static Task<ModuleStatus> KillAsync(ProbeHost probe)
    {
        var process = probe.Status.ProcessId!.Value;
        Linux.Posix.Signal(process, Linux.Posix.SignalKill);
        return probe.Test.UntilAsync(probe.Name, status => status.ProcessId != process, "killed");
    }

    private static Task<CommandResult> ProfileAsync(ProbeHost probe, string kind, int? seconds, CancellationToken disconnected)
    {
        var command = new JsonObject { ["prefix"] = "module profile", ["module"] = probe.Name, ["kind"] = kind, ["format"] = "json" };
        if (seconds is not null)
        {
            command["seconds"] = seconds;
        }

        var request = new CommandRequest(command, default, CommandCaller.Local)
        {
            HasClientGone = () => disconnected.IsCancellationRequested,
        };
        return probe.Test.Host.ExecuteAsync(request, Token);
    }
}
