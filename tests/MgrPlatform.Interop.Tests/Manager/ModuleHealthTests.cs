using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>The same faulty modules under ceph-mgr, and after a failover to the mgrp manager.</summary>
[Trait("matrix", "full")]
public sealed class ModuleHealthTests
{
    private const string Dependency = "MGR_MODULE_DEPENDENCY HEALTH_WARN";
    private const string Error = "MGR_MODULE_ERROR HEALTH_ERR";
    private const string CannotRun = "can_run = staticmethod(lambda: (False, 'no transport'))";
    private const string BadConstructor = "def __init__(self, *arguments): 1 / 0";
    private const string BadServe = "def serve(self): 1 / 0";
    private const string Divide = "COMMANDS = [{'cmd': 'divide', 'desc': 'Fail', 'perm': 'r'}]";

    /// <summary>In 20.2, a module that handles commands needs a registry of its own.</summary>
    private static readonly string[] Registry =
    [
        "import mgr_module as base",
        "if hasattr(base, 'CLICommandBase'): CLICommand = base.CLICommandBase.make_registry_subtype('Faulty')",
    ];

    /// <summary>The body of each module's class, and the check that names the module under ceph-mgr.</summary>
    /// <remarks>ceph-mon splits <c>mgr_initial_modules</c> at underscores too, so the names have none.</remarks>
    private static readonly (string Name, string[] Body, string? Check)[] Faults =
    [
        ("badimport", ["import a_library_that_is_absent"], Dependency),
        ("badsyntax", ["def ("], Dependency),
        ("unable", [CannotRun], Dependency),
        ("badcanrun", ["can_run = staticmethod(lambda: 1 / 0)"], Dependency),
        ("unableconstructor", [CannotRun, BadConstructor], Dependency),
        ("unableserve", [CannotRun, BadServe], Dependency),
        ("badconstructor", [BadConstructor], null),
        ("badserve", [BadServe], Error),
        ("badcommand", [.. Registry, Divide, "def handle_command(self, *_): 1 / 0"], null),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task A_faulty_module_has_the_same_health_check_under_both_managers(CephRelease release)
    {
        ClusterFixture.Need(release);
        using var theirs = TheirModules.Only(release);
        WriteModules(theirs.Folder);
        var plan = ClusterPlan.OfMonitors(release, 1) with
        {
            HasManager = true,
            ModulePath = theirs.Inside,
            Options = $"mgr_initial_modules = {string.Join(' ', Faults.Select(static fault => fault.Name))}",
        };
        await using var cluster = await RealCluster.StartAsync(plan, Token);
        var expected = Faults.Where(static fault => fault.Check is not null).Select(static fault => $"{fault.Name} {fault.Check}").ToList();
        await FailCommandAsync(cluster);
        await UntilChecksAsync(cluster, expected);

        var modules = new ReleaseModules(cluster);
        WriteModules(modules.Folder);
        await using var ours = await ManagerProcess.StartAsync(cluster, "y", Token, modules.Arguments);
        await ours.UntilStandbyAsync(Token);
        await cluster.KillAsync("mgr.x", Token);
        await cluster.AskAsync("mgr fail x", Token);
        await ours.UntilAvailableAsync(Token);
        await FailCommandAsync(cluster);

        // ceph-mgr raises no check for a module that it could not construct. A module that is down must not go unnoticed, so mgrp warns.
        await UntilChecksAsync(cluster, [.. expected, $"badconstructor {Dependency}"]);
    }

    private static void WriteModules(string folder)
    {
        foreach (var (name, body, _) in Faults)
        {
            var module = Directory.CreateDirectory(Path.Combine(folder, name)).FullName;
            File.WriteAllText(Path.Combine(module, "__init__.py"), "from .module import Module\n");
            File.WriteAllText(
                Path.Combine(module, "module.py"),
                $"from mgr_module import MgrModule\nclass Module(MgrModule):\n    {string.Join("\n    ", body)}\n");
        }
    }

    private static Task<string> FailCommandAsync(RealCluster cluster) => cluster.UntilOutputAsync("divide", "ZeroDivisionError", Token);

    private static async Task UntilChecksAsync(RealCluster cluster, List<string> expected)
    {
        var text = string.Join('\n', expected.Order(StringComparer.Ordinal));
        await Eventually.SeeAsync(() => ReadChecksAsync(cluster), seen => seen == text, $"the checks are:\n{text}\n", Token);
    }

    private static async Task<string> ReadChecksAsync(RealCluster cluster)
    {
        var health = JsonElement.Parse(await cluster.AskAsync("health detail -f json", Token));
        var lines =
            from check in health.GetProperty("checks").EnumerateObject()
            from detail in check.Value.GetProperty("detail").EnumerateArray()
            from fault in Faults
            where $"{detail.GetProperty("message")}".StartsWith($"Module '{fault.Name}'", StringComparison.Ordinal)
            select $"{fault.Name} {check.Name} {check.Value.GetProperty("severity")}";
        return string.Join('\n', lines.Order(StringComparer.Ordinal));
    }
}
