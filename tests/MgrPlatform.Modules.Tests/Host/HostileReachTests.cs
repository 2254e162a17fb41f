using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The cells of <c>HostileTable</c> that leave the manager whole; the integration tests have the others.</summary>
[Trait("tier", "slow")]
[Collection(AloneCollection.Name)]
public sealed class HostileReachTests
{
    private const string Neighbour = "greeter_py";
    private const string Outsider = "greeter_js";

    private static readonly (string, string)[] InGate = [("loop", "shared py"), ("leak", "shared js"), ("loop", "host js")];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static IEnumerable<TheoryDataRow<string, string, string>> Cells(bool inGate) => HostileTable.Cells()
        .Where(cell => cell.Reach != "manager" && InGate.Contains((cell.Attack, cell.Runtime)) == inGate)
        .Select(static cell => new TheoryDataRow<string, string, string>(cell.Attack, cell.Runtime, cell.Reach));

    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(Cells), false)]
    public Task Every_fault_has_its_documented_impact_on_every_runtime(string attack, string runtime, string reach) =>
        A_module_fault_has_the_impact_that_the_guide_documents(attack, runtime, reach);

    [Theory]
    [MemberData(nameof(Cells), true)]
    public async Task A_module_fault_has_the_impact_that_the_guide_documents(string attack, string runtime, string reach)
    {
        var evil = $"evil_{runtime.Split(' ')[1]}";
        await using var test = await StartAsync(attack, runtime);

        if (reach == "-")
        {
            Assert.Matches("Jint|not a function", (await test.CallAsync($"evil js {attack}")).Status);
        }
        else
        {
            await AttackAsync(test, evil, attack);
        }

        test.Backend.Disable(evil);
        await test.UntilAsync(evil, static status => status.State == ModuleState.Disabled, "disabled");
        var isHit = reach == "group" && attack != "fork";
        await test.UntilAsync(
            Neighbour, status => status is { State: ModuleState.Running, CurrentRun: { } run } && run > 1 == isHit, $"hit: {isHit}");
        if (isHit && attack is not ("garbage" or "huge line"))
        {
            await NamedAsync(test, "MGR_MODULE_SHARED", $"Module '{evil}' has crashed mgrp-shared");
        }
        else if (isHit)
        {
            // It went on writing, into the neighbour's next connection too: that shows with the next line on it.
            await Eventually.SeeAsync(() => test.CallAsync("greet py"), static reply => reply.IsSuccess, "it recovers", Token);
        }

        Assert.Equal("v1 hello world", (await test.CallAsync("greet py")).OutputText);
        Assert.Equal(("v1 hello world", 1), ((await test.CallAsync("greet js")).OutputText, test.Module(Outsider).Runs));
        var family = ChildFamily.Descendants(test.Module(Neighbour).ProcessId!.Value);
        Assert.Equal(reach == "group" && attack == "fork", family.Count > 1);
        test.Backend.Disable(Neighbour);
        await Eventually.SeeAsync(
            () => family.Count(static id => ProcessTable.Stat(id)?.ResidentBytes > 0), static left => left == 0, "all end", Token);
    }

    [Fact]
    public async Task A_module_that_crashes_the_shared_process_twice_is_isolated_and_others_are_not_blamed()
    {
        await using var test = await StartAsync("fault", "shared py");
        for (var time = 1; time <= 3; time++)
        {
            // A module that has not responded to 'start' when the process dies is a suspect too.
            await test.UntilAsync(Neighbour, _ => test.Host.FindAgent(Neighbour)!.Current is { Phase: RunPhase.Serving }, "started");
            Assert.Equal(time < 3, test.Module("evil_py").IsShared);
            Assert.False((await test.CallAsync("evil py fault")).IsSuccess);
            await test.UntilAsync("evil_py", status => status.CurrentRun > time, "back");
            await test.UntilAsync(Neighbour, status => status.CurrentRun > Math.Min(time, 2), "back");
            Assert.True((await test.CallAsync("greet py")).IsSuccess);
        }

        await NamedAsync(test, "MGR_MODULE_SHARED", "Module 'evil_py' has crashed mgrp-shared, and now runs in its own process");
        Assert.True(test.Module(Neighbour) is { Runs: 3, Restarts: 0, IsShared: true });
    }

    private static async Task AttackAsync(TestModuleHost test, string evil, string attack)
    {
        var command = $"{evil.Replace('_', ' ')} {attack}";
        switch (attack)
        {
            case "ignore_shutdown":
                test.Backend.Disable(evil);
                await test.UntilAsync(evil, _ => test.Logs(evil).Contains("did not shut down", StringComparison.Ordinal), "ended by force");
                break;
            case "serve_loop":
                await NamedAsync(test, "MGR_MODULE_LIMIT|MGR_MODULE_RESTARTED", evil);
                break;
            case "deaf":
                test.Backend.Publish("osd_map", "{}");
                await NamedAsync(test, "MGR_MODULE_LIMIT", $"'{evil}' has been handling one notification");
                break;
            case "log":
                await test.CallAsync(command);
                await NamedAsync(test, "MGR_MODULE_LIMIT", $"'{evil}' exceeds its log rate limit");
                break;
            case "huge":
                Assert.Equal(-Errno.Invalid, (await test.CallAsync(command)).Code);
                break;
            case "fork":
                Assert.Equal("forked", (await test.CallAsync(command)).OutputText);
                break;
            default:
                Assert.False((await test.CallAsync(command)).IsSuccess);
                await NamedAsync(test, "MGR_MODULE_RESTARTED", $"Module '{evil}'");
                break;
        }
    }

    private static async Task<TestModuleHost> StartAsync(string attack, string runtime)
    {
        var (evil, install) = ($"evil_{runtime.Split(' ')[1]}", await HostileTable.PrepareAsync(attack, runtime));
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                install(plugins);
                TestModules.Copy(Outsider, plugins);
                TestModules.Copy(Neighbour, plugins);
                TestModules.Place(Neighbour, plugins, "shared", static json => json["limits"] = new JsonObject { ["memory_mib"] = 64 });
                backend.SetOptionAsync($"mgr/{evil}/mode", attack, Token);
                backend.Enable(Neighbour, Outsider);
            },
            static options => options with
            {
                StuckGrace = TimeSpan.FromSeconds(1),
                BusyTimeout = TimeSpan.FromSeconds(2),
                NotificationTimeout = TimeSpan.FromSeconds(1),
                PingInterval = TimeSpan.FromSeconds(1),
            });
        await test.UntilRunningAsync(Outsider);
        Assert.True((await test.UntilRunningAsync(Neighbour)).IsShared, test.Logs(Neighbour));
        test.Backend.Enable(evil);
        await test.UntilRunningAsync(evil);
        return test;
    }

    private static async Task NamedAsync(TestModuleHost test, string codes, string text) => await Eventually.SeeAsync(
        () => string.Join('\n', test.Backend.Checks.SelectMany(static check => check.Value.Detail.Select(line => $"{check.Key} {line}"))),
        health => Regex.IsMatch(health, $"({codes}) .*{text}"),
        $"{codes} says {text}",
        Token);
}
