using System.Text.RegularExpressions;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.TestKit;
using static MgrPlatform.Modules.Control.Lifecycle.Agents.AvailabilityKind;

namespace MgrPlatform.Cli.Tests.Conditions;

/// <summary>Calls a module's command in each condition through <c>mgrp ceph</c>, the prompt, a sidecar and REST.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
[Collection(TestCollections.DevClusters)]
public sealed partial class ModuleConditionTests(ModuleHosts hosts) : IClassFixture<ModuleHosts>
{
    /// <summary>The condition and the next step that each reply must name.</summary>
    private static readonly Dictionary<AvailabilityKind, string> Replies = new()
    {
        [Running] = "is running.*\n.*hides the directory .* module remove NAME'",
        [Outdated] = "still runs its old code.*the cause.*fix the cause and run .* module reload NAME'",
        [Building] = "is building; try again",
        [Starting] = "is starting; try again",
        [Migrating] = "is migrating its stored data; try again",
        [Attaching] = "is waiting for a runner .* module detach NAME'",
        [Blocked] = "is blocked .*install the newer code",
        [Restarting] = "is being restarted; try again",
        [Failed] = "has failed .*the cause.*fix the cause and run .* module reload NAME'",
        [Unsupported] = "unsupported on this host .*the cause.*fix the cause and run .* module reload NAME'",
        [Missing] = "is missing on this host; restore its directory",
        [Disabled] = "is not enabled.* mgr module enable NAME`",
    };

    /// <summary>Clients reach neither a standby nor a host that is stopping, and a sidecar builds nothing.</summary>
    public static TheoryData<string, AvailabilityKind> Cases =>
    [
        .. from host in new[] { ModuleHosts.Manager, ModuleHosts.Sidecar }
        from condition in Enum.GetValues<AvailabilityKind>().Except([Warm, Stopping])
        where (host, condition) != (ModuleHosts.Sidecar, Building)
        select (host, condition),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task A_reply_names_the_condition_and_a_step_that_leads_to_the_result(string host, AvailabilityKind condition)
    {
        var module = new FaultyModule(hosts, host, $"{host}_{condition}".ToLowerInvariant());
        var clients = hosts.ClientsOf(host);
        await module.CreateAsync();
        await ArrangeAsync(module, condition);
        await module.UntilAsync(condition);

        // A migration holds the module's commands instead of refusing them, so its condition shows in the reply to an unknown one.
        var held = condition == Migrating ? clients[0](module.Name) : null;
        var command = condition == Migrating ? module.Name.Replace('_', '-') : module.Name;
        var expected = $"'NAME' .*{Replies[condition]}".Replace("NAME", module.Name, StringComparison.Ordinal);
        var replies = await Task.WhenAll(clients.Select(send => condition == Restarting
            ? Eventually.SeeAsync(() => send(command), reply => Regex.IsMatch(reply, expected), "it is between two attempts", Token)
            : send(command)));
        Assert.All(replies, reply => Assert.Matches(expected, reply));
        Assert.All(replies, static reply => Assert.DoesNotContain("did you mean", reply, StringComparison.Ordinal));

        FixCause(module, condition);
        if (Assert.Single(replies.Select(static reply => Step().Match(reply).Groups[1].Value).Distinct()) is { Length: > 0 } step)
        {
            var line = step.StartsWith("ceph ", StringComparison.Ordinal) ? $"mgrp ceph --dir {ModuleHosts.Manager} {step[5..]}" : step;
            var taken = await ToolRun.RunMgrpAsync(hosts.Folder, line.Split(' ')[1..]);
            Assert.True(taken.ExitCode == 0, taken.Everything);
        }

        if (condition is not (Running or Outdated or Failed or Unsupported))
        {
            await module.UntilAsync(Running); // The other steps return only when the new code runs.
        }

        var results = await Task.WhenAll(clients.Select(send => send(module.Name)).Concat(held is null ? [] : [held]));
        Assert.All(results, static result => Assert.Contains(FaultyModule.Result, result, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_command_for_the_other_host_is_redirected()
    {
        var module = new FaultyModule(hosts, ModuleHosts.Sidecar, "elsewhere");
        await module.CreateAsync();
        await module.RunAsync();

        var line = $"\n  mgrp ceph --dir {hosts.Folder}/{ModuleHosts.Sidecar} elsewhere\n";
        Assert.Contains(line, await hosts.CephAsync(ModuleHosts.Manager, "elsewhere"), StringComparison.Ordinal);
        var enabled = await hosts.CephAsync(ModuleHosts.Manager, "mgr module enable elsewhere");
        Assert.Contains($"/{ModuleHosts.Sidecar} mgr module enable elsewhere\n", enabled, StringComparison.Ordinal);
        Assert.Contains("is a command of the cluster", await hosts.CephAsync(ModuleHosts.Sidecar, "osd tree"), StringComparison.Ordinal);
    }

    private static async Task ArrangeAsync(FaultyModule module, AvailabilityKind condition)
    {
        switch (condition)
        {
            case Running:
                await module.InstallAndEditAsync();
                break;
            case Outdated:
                await module.RunAsync(hasCommand: false);
                module.Save(onImport: "assert fixed(), 'the cause'");
                break;
            case Building:
                module.SaveProject(typeof(PluginSdk.MgrModule).Assembly.Location);
                break;
            case Starting:
                module.Save(onImport: "wait()");
                break;
            case Migrating:
                module.Save(onMigrate: "wait()", storeVersion: 2);
                break;
            case Attaching:
                await module.CephAsync("module attach NAME");
                break;
            case Blocked:
                await module.RunAsync(storeVersion: 2);
                await module.CephAsync("NAME");
                await module.CephAsync("mgr module disable NAME");
                await module.UntilAsync(Disabled);
                module.Save(storeVersion: 1);
                await module.CephAsync("mgr module enable NAME --force");
                break;
            case Restarting:
                module.Save(onImport: "fixed() or os._exit(1)");
                break;
            case Unsupported:
                module.Save(canRun: "fixed()");
                break;
            case Missing:
                await module.RunAsync();
                Directory.Move(module.Folder, module.Elsewhere);
                break;
            case Disabled:
                await module.RunAsync();
                await module.CephAsync("mgr module disable NAME");
                break;
            default:
                break;
        }
    }

    private static void FixCause(FaultyModule module, AvailabilityKind condition)
    {
        module.Fix();
        if (condition == Missing)
        {
            Directory.Move(module.Elsewhere, module.Folder);
        }
        else if (condition == Blocked)
        {
            module.Save(storeVersion: 2);
        }
    }

    [GeneratedRegex(@"(?:run|use) ['`]((?:mgrp )?ceph [^'`]+)")]
    private static partial Regex Step();
}
