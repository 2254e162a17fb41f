using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>
/// Finds managers that could not run the current modules after a failover. Each manager stores its versions in a key, because beacons have
/// no field for them and a standby has no session with the active manager. Owned by the host's loop.
/// </summary>
internal sealed class VersionWatch(
    HostEnvironment env, PackageOptions options, ModuleDirectory modules, ModuleCommandTable commands, PackageMirror mirror,
    CancellationToken stopping) : IHostFeature
{
    private const string PackageAdvice =
        "that manager is still fetching the package, or is a ceph-mgr or an older mgrp without package support";

    private const string FolderAdvice = "for a bundled module, upgrade mgrp on all managers; "
        + "otherwise distribute one version with 'mgrp module pack' and 'ceph module install'";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private Dictionary<(string Module, string Text), TimeSpan> _since = [];
    private volatile ParsedMap _standbys = new(Version: -1, Modules: []);
    private TimeSpan _next;

    /// <summary>The pending write of this manager's key.</summary>
    public Task Writing { get; private set; } = Task.CompletedTask;

    /// <summary>The differences that have lasted longer than it takes a package to arrive.</summary>
    public IEnumerable<(string Module, string Text)> Differences =>
        _since.Where(found => env.Clock() - found.Value >= options.VersionMismatchGracePeriod).Select(static found => found.Key).Order();

    public void Register(FeatureRegistry registry)
    {
        registry.Records.Add(PackageRecords.Reports);
        registry.AddStep("versions", () => Look(modules.All, mirror.State));
        registry.AddCheck(new("MGR_MODULE_VERSION", "differ between managers"), () => Differences.Select(static found => found.Text));
        registry.AddCheck(new("MGR_MODULE_MISSING", "are enabled but missing"), () => commands.Missing.Select(DescribeMissing));
        registry.BeforeDrain.Add(() => Writing);
    }

    private void Look(IEnumerable<ModuleAgent> agents, MirrorState packages)
    {
        var now = env.Clock();
        if (now < _next)
        {
            return;
        }

        _next = now + Interval;
        var enabled = agents.Where(agent => agent.Version.Length > 0 && env.Backend.EnabledModules.Contains(agent.Name))
            .OrderBy(static agent => agent.Name, StringComparer.Ordinal)
            .Select(static agent => (agent.Name, agent.IsStandby, Loaded: agent.Version, OnDisk: agent.Plugin?.Version ?? agent.Version))
            .ToList();
        var unloaded = enabled.FindAll(static module => module.IsStandby && module.OnDisk != module.Loaded);
        var own = new VersionReport(
            VersionReport.CurrentFormat,
            enabled.ToDictionary(static module => module.Name, static module => module.Loaded),
            packages.Problems.OrderBy(static problem => problem.Key, StringComparer.Ordinal).ToDictionary())
        {
            Unloaded = unloaded.Count == 0 ? null : unloaded.ToDictionary(static module => module.Name, static module => module.OnDisk),
        };
        var key = PackageRecords.ManagerPrefix + env.Backend.Identity.ManagerId;
        var json = own.Versions.Count + own.Problems.Count == 0 ? null : PackageRecords.Reports.Encode(own);
        if (Writing.IsCompleted && env.Backend.Store.GetValueOrDefault(key) != json)
        {
            Writing = env.Backend.SetStoreAsync(key, json, stopping); // One that fails is tried at the next look.
        }

        // The time counts by module, because the text changes with each version and each error.
        var earlier = _since.ToLookup(static pair => pair.Key.Module, static pair => pair.Value);
        var differences = json is null ? [] : Compare(own, packages);
        _since = differences.ToDictionary(static found => found, found => earlier[found.Module].FirstOrDefault(now));
    }

    private IEnumerable<(string Module, string Text)> Compare(VersionReport own, MirrorState packages)
    {
        var self = env.Backend.Identity.ManagerId;
        foreach (var (module, problem) in own.Problems)
        {
            yield return (module, $"Module '{module}' does not have the installed version on mgr.{self}: {problem}");
        }

        var records = new PackageRecords(env.Backend.Store);
        foreach (var (manager, listed) in Standbys().Where(standby => standby.Key != self))
        {
            var report = records.ReportOf(manager);
            foreach (var (module, version) in own.Versions)
            {
                // Its key may be of an mgrp that ceph-mgr has replaced since.
                var theirs = listed.Contains(module) ? report?.Versions.GetValueOrDefault(module) : null;
                var isPackage = packages.Versions.ContainsKey(module);
                if (theirs != version && (theirs is not null || isPackage) && !own.Problems.ContainsKey(module))
                {
                    var why = report?.Problems.GetValueOrDefault(module) ?? (isPackage ? PackageAdvice : FolderAdvice);
                    yield return (
                        module, $"Module '{module}' is {version} on mgr.{self} and {theirs ?? "missing"} on mgr.{manager}: {why}");
                }
            }
        }
    }

    /// <summary>The modules that each standby lists in its beacon. Any thread may call this.</summary>
    public Dictionary<string, string[]> Standbys()
    {
        if (!env.Options.IsSidecar && env.Backend.FindDocument("mgr_map") is { } map && map.Version != _standbys.Version)
        {
            using var json = JsonDocument.Parse(map.Json);
            var standbys = json.RootElement.GetProperty("standbys").EnumerateArray().DistinctBy(NameOf);
            _standbys = new ParsedMap(map.Version, standbys.ToDictionary(
                NameOf, static standby => standby.GetProperty("available_modules").EnumerateArray().Select(NameOf).ToArray()));
        }

        return _standbys.Modules;

        static string NameOf(JsonElement named) => named.GetProperty("name").GetString()!;
    }

    /// <summary>What the standbys have reported about a module's package so far. Any thread may call this.</summary>
    public IEnumerable<string> FindStandbyProblems(string module)
    {
        // The map decides who is a standby, because the report of a manager that has left the cluster stays in the store.
        var records = new PackageRecords(env.Backend.Store);
        return
            from name in Standbys().Keys
            let problem = records.ReportOf(name)?.Problems.GetValueOrDefault(module)
            where problem is not null
            select $"the standby mgr.{name} reports a problem with the package, and may not run it after a failover: {problem}";
    }

    private string DescribeMissing(string name)
    {
        var manager = $"mgr.{env.Backend.Identity.ManagerId}";
        if (mirror.State.Problems.TryGetValue(name, out var problem))
        {
            return $"Module '{name}' is installed as a package, but the active manager {manager} cannot use it: "
                + $"{ModuleText.OneLine(problem)}. The manager keeps retrying";
        }

        return $"Module '{name}' is enabled, but the active manager {manager} does not have it. Install it on all managers with "
            + $"'ceph module install', copy it to {string.Join(" or ", env.Options.PluginPaths)} on that host, "
            + $"or run 'ceph mgr module disable {name}'";
    }

    private sealed record ParsedMap(long Version, Dictionary<string, string[]> Modules);
}
