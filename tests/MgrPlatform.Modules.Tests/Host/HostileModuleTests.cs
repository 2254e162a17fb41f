using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>
/// One module does its worst, in each language: the other module goes on answering, the culprit is named in health with the reason, and
/// nothing of it is left when the host has stopped.
/// </summary>
[Trait("tier", "slow")]
[Collection(AloneCollection.Name)]
public sealed class HostileModuleTests
{
    private const int DeadlineSeconds = 50;
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public static TheoryData<string> Languages => ["py", "js", "net"];

    /// <summary>For limits that the host enforces in the same way for every runner.</summary>
    public static IEnumerable<TheoryDataRow<string>> OneLanguageInCi =>
    [
        new("py"),
        new TheoryDataRow<string>("js").WithTrait("matrix", "full"),
        new TheoryDataRow<string>("net").WithTrait("matrix", "full"),
    ];

    [Theory]
    [MemberData(nameof(Languages))]
    public Task A_crash_in_native_code_restarts_the_module(string language) => AttackAsync(language, "crash", async (test, evil) =>
    {
        var result = await test.CallAsync($"evil {language} crash");
        Assert.False(result.IsSuccess);
        Assert.Contains("exited while running", result.Status, StringComparison.Ordinal);
        await NamedAsync(test, "MGR_MODULE_RESTARTED", evil, "signal");
    });

    [Theory]
    [MemberData(nameof(OneLanguageInCi))]
    public Task An_exit_in_a_command_restarts_the_module(string language) => AttackAsync(language, "exit", async (test, evil) =>
    {
        Assert.False((await test.CallAsync($"evil {language} exit")).IsSuccess);
        await NamedAsync(test, "MGR_MODULE_RESTARTED", evil, language == "net" ? "signal 9" : "exited with code 3");
        await test.UntilRunningAsync(evil);
    });

    [Theory]
    [MemberData(nameof(OneLanguageInCi))]
    public Task Repeated_failures_mark_the_module_as_failed(string language) => AttackAsync(language, "exit", async (test, evil) =>
    {
        for (var failure = 0; failure < 4; failure++)
        {
            await test.UntilRunningAsync(evil);
            Assert.False((await test.CallAsync($"evil {language} exit")).IsSuccess);
            await test.UntilAsync(
                evil,
                status => status.Restarts > failure && (status.State != ModuleState.Running || status.Runs > failure + 1),
                "seen to have ended");
        }

        await NamedAsync(test, "MGR_MODULE_ERROR", evil, "4 failures");
        var away = await test.CallAsync($"evil {language} exit");
        Assert.Equal(-Errno.TryAgain, away.Code);
        Assert.Contains("has failed", away.Status, StringComparison.Ordinal);
    });

    [Theory]
    [MemberData(nameof(Languages))]
    public Task An_endless_loop_in_a_command_times_out_and_restarts_the_module(string language)
    {
        var token = TestContext.Current.CancellationToken;
        var deadline = new EarlyTimeout(TimeSpan.FromSeconds(DeadlineSeconds));
        return AttackAsync(language, "loop", LoopAsync, deadline);

        async Task LoopAsync(TestModuleHost test, string evil)
        {
            // A command whose deadline passes before its handler has started is cancelled, and has no stack to show.
            var looping = test.CallAsync($"evil {language} loop");
            var marker = Path.Combine(test.Host.Options.StateDirectory, "data", evil, "looping");
            await Eventually.SeeAsync(() => File.Exists(marker), static exists => exists, "it loops", token);
            await deadline.ExpireAsync(token);

            Assert.Equal(-Errno.TimedOut, (await looping).Code);
            if (language == "py")
            {
                await test.UntilAsync(
                    evil, _ => test.Logs(evil).Contains("loop (module.py:", StringComparison.Ordinal), "shown with its stack");
            }

            await test.Backend.SetOptionAsync($"mgr/{evil}/command_deadline_s", "1", token); // Now it is overdue for the watchdog too.
            await NamedAsync(test, "MGR_MODULE_RESTARTED", evil, "was still running");
        }
    }

    [Theory]
    [MemberData(nameof(OneLanguageInCi))]
    public Task An_endless_loop_in_serve_raises_a_health_check(string language) => AttackAsync(
        language,
        "serve_loop",
        (test, evil) => language == "js"
            ? NamedAsync(test, "MGR_MODULE_RESTARTED", evil, "has not responded")
            : NamedAsync(test, "MGR_MODULE_LIMIT", evil, "has kept a CPU busy"));

    [Theory]
    [MemberData(nameof(Languages))]
    public Task Exceeding_the_memory_limit_restarts_the_module(string language) => AttackAsync(language, "leak", async (test, evil) =>
    {
        var leak = test.CallAsync($"evil {language} leak");
        await test.UntilAsync(evil, status => status.Restarts > 0, "ended for its memory");
        Assert.False((await leak).IsSuccess);
        await NamedAsync(test, "MGR_MODULE_RESTARTED", evil, language == "net" ? "" : "memory");
    });

    [Theory]
    [MemberData(nameof(OneLanguageInCi))]
    public Task A_log_flood_is_dropped_and_raises_a_health_check(string language) => AttackAsync(language, "log", async (test, evil) =>
    {
        var flood = test.CallAsync($"evil {language} log");
        await NamedAsync(test, "MGR_MODULE_LIMIT", evil, "log");
        await flood;
        await Eventually.SeeAsync( // The runner tells it with its next lines.
            () => test.Module(evil).LogLinesDropped, static dropped => dropped > 10_000, "it is counted what was dropped",
            TestContext.Current.CancellationToken);
    });

    [Theory]
    [MemberData(nameof(Languages))]
    public Task Unhandled_notifications_are_dropped_and_reported(string language) => AttackAsync(language, "deaf", async (test, evil) =>
    {
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < 100_000; i++)
        {
            test.Backend.Raise(new BackendEvent.Notified("osd_map", JsonValue.Create("")!, i));
            test.Backend.Raise(new BackendEvent.Notified("clog", JsonValue.Create("a line of the cluster log")!, 0));
        }

        Assert.True(GC.GetTotalMemory(forceFullCollection: true) - before < 16 << 20);
        Assert.True(test.Module(evil).NotificationsDropped > 50_000);
        await NamedAsync(test, "MGR_MODULE_LIMIT", evil, "notification");
    });

    [Theory]
    [MemberData(nameof(OneLanguageInCi))]
    public Task A_reply_that_is_not_JSON_restarts_the_module(string language) => AttackAsync(language, "garbage", async (test, evil) =>
    {
        Assert.False((await test.CallAsync($"evil {language} garbage")).IsSuccess);
        await NamedAsync(test, "MGR_MODULE_RESTARTED", evil, "not JSON");
    });

    [Theory]
    [MemberData(nameof(Languages))]
    public Task A_reply_of_40_MB_reaches_its_caller(string language) => AttackAsync(language, "huge", async (test, evil) =>
    {
        var result = await test.CallAsync($"evil {language} huge");
        Assert.Equal((0, ""), (result.Code, result.Status));
        Assert.InRange(result.Output.Length, 40_000_000, 41 << 20);
        Assert.Equal(ModuleState.Running, test.Module(evil).State);
    });

    [Theory]
    [MemberData(nameof(OneLanguageInCi))]
    public Task A_line_of_one_gigabyte_restarts_the_module(string language) => AttackAsync(language, "huge line", async (test, evil) =>
    {
        var before = GC.GetTotalMemory(forceFullCollection: true); // With what earlier tests have left in the pool of arrays.
        Assert.False((await test.CallAsync($"evil {language} huge line")).IsSuccess);
        await NamedAsync(test, "MGR_MODULE_RESTARTED", evil, "above the limit");
        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, 48 << 20);
    });

    [Theory]
    [MemberData(nameof(OneLanguageInCi))]
    public Task Detached_children_are_killed_with_their_module(string language) => AttackAsync(language, "fork", async (test, evil) =>
    {
        Assert.Equal("forked", (await test.CallAsync($"evil {language} fork")).OutputText);
        await Eventually.SeeAsync( // In the middle of an exec, /proc shows no environment.
            () => Marked(test), static count => count > 2, "the children run", TestContext.Current.CancellationToken);
        test.Backend.Disable(evil);
        await test.UntilAsync(evil, status => status.State == ModuleState.Disabled, "disabled");
        Assert.Equal(1, Marked(test)); // The innocent one.
    });

    [Fact]
    public Task An_unmarked_child_process_is_killed_when_its_module_exits() => AttackAsync("py", "orphan", async (test, evil) =>
    {
        var child = (await test.CallAsync("evil py orphan")).OutputText;
        Assert.True(Lives(child));
        Assert.False((await test.CallAsync("evil py exit")).IsSuccess);
        await test.UntilAsync(evil, status => status.Runs > 1 && status.State == ModuleState.Running, "restarted");
        Assert.False(Lives(child));
    });

    [Theory]
    [MemberData(nameof(OneLanguageInCi))]
    public Task A_module_that_ignores_shutdown_is_killed(string language) => AttackAsync(language, "ignore_shutdown", async (test, evil) =>
    {
        test.Backend.Disable(evil);
        await test.UntilAsync(evil, status => status.State == ModuleState.Disabled, "disabled");
        Assert.Contains("did not shut down", test.Logs(evil), StringComparison.Ordinal);
        Assert.Equal(1, Marked(test));
    });

    private static async Task AttackAsync(
        string language, string mode, Func<TestModuleHost, string, Task> attack, TimeProvider? time = null)
    {
        var evil = $"evil_{language}";
        var built = language == "net" ? await BuiltGreeter.BuildAsync("evil_net", "v1") : null;
        string? folder = null;
        await using (var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModules.Copy("greeter_py", plugins);
                if (built is null)
                {
                    TestModules.Copy(evil, plugins);
                }
                else
                {
                    BuiltGreeter.Install(built, evil, plugins);
                }

                // No command is to meet its deadline by itself: on a busy machine another bound would come second.
                var manifest = Path.Combine(plugins, evil, "plugin.json");
                File.WriteAllText(manifest, File.ReadAllText(manifest)
                    .Replace("\"command_deadline_s\": 1", $"\"command_deadline_s\": {DeadlineSeconds}", StringComparison.Ordinal));

                backend.SetOptionAsync($"mgr/{evil}/mode", mode, CancellationToken.None);
                backend.Enable("greeter_py", evil);
            },
            options => options with
            {
                StuckGrace = TimeSpan.FromSeconds(1),
                PingInterval = TimeSpan.FromMilliseconds(200),

                // Only this one is found by its silence. Elsewhere, a short timeout would restart a module that a busy machine stalls.
                PingTimeout = (language, mode) is ("js", "serve_loop") ? TimeSpan.FromSeconds(2) : options.PingTimeout,
                BusyTimeout = TimeSpan.FromSeconds(1),
                NotificationTimeout = TimeSpan.FromSeconds(1),
                Restarts = new RestartBudget { FirstDelay = TimeSpan.FromMilliseconds(200), Restarts = 3 },
            },
            time: time))
        {
            folder = test.Folder;
            await test.UntilRunningAsync("greeter_py");
            await test.UntilAsync(evil, status => status.Runs > 0 && status.State == ModuleState.Running, "up");

            using var stop = new CancellationTokenSource();
            var bystander = Task.Run(async () =>
            {
                using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10)); // Without it, this loop takes a whole CPU.
                for (var replies = 0; replies < 10 || !stop.IsCancellationRequested; replies++)
                {
                    Assert.Equal("v1 hello world", (await test.CallAsync("greet py")).OutputText);
                    await pace.WaitForNextTickAsync();
                }
            });
            await attack(test, evil);
            await stop.CancelAsync();
            await bystander;
            Assert.Equal(0, test.Module("greeter_py").Restarts);
        }

        Assert.Equal(0, MarkedBelow(folder));
    }

    private static Task NamedAsync(TestModuleHost test, string code, string module, string reason) =>
        test.Backend.UntilAsync(
            backend => backend.Checks.TryGetValue(code, out var check)
                && check.Detail.Any(line =>
                    line.Contains($"'{module}'", StringComparison.Ordinal) && line.Contains(reason, StringComparison.Ordinal)),
            $"health names {module} in {code} for '{reason}'; "
            + $"it has {string.Join(" | ", test.Backend.Checks.Values.SelectMany(check => check.Detail))}; log: {test.Logs(module, 20)}",
            WaitTimeout);

    /// <summary>Processes that carry the mark of this host's runners.</summary>
    private static int Marked(TestModuleHost test) => MarkedBelow(test.Folder);

    private static int MarkedBelow(string folder)
    {
        var wanted = Encoding.UTF8.GetBytes($"MGRP_PATH={folder}");
        return Directory.GetDirectories("/proc").Count(path =>
            int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out _)
                && Environment(path).AsSpan().IndexOf(wanted) >= 0);
    }

    private static bool Lives(string processId)
    {
        try
        {
            return !File.ReadAllText($"/proc/{processId}/stat")
                .Contains(") Z ", StringComparison.Ordinal); // An exited process is a zombie until it is reaped.
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static byte[] Environment(string process)
    {
        try
        {
            return File.ReadAllBytes(Path.Combine(process, "environ"));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
