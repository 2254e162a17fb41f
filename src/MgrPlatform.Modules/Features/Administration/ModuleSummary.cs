using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Features.Supervision;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Features.Administration;

/// <summary><c>module info</c> for a person. Programs read the JSON form.</summary>
internal sealed class ModuleSummary(
    ModuleHostOptions options, FeatureRegistry features, SandboxPlanner sandboxes, ModuleModes modes, InstalledPackages packages,
    RouteLocator routes)
{
    public string Of(ModuleAgent agent, KeySnapshot store)
    {
        var status = agent.Status();
        var text = new StringBuilder();
        var data = ("Stored data:", DataVersion(store, agent.Name));
        var copies = StoreCopyRecord.Of(store, agent.Name).InNumberOrder()
            .Select(static (copy, index) => ($"Copy {index + 1}:", copy.Describe()));
        AppendRows(text, "", [.. Overview(agent, status), data, .. copies, .. packages.Describe(agent.Name)]);
        if (agent.Plugin is { Problem: null } plugin)
        {
            AppendSection(text, "Capabilities", Capabilities(plugin.Capabilities));
            AppendSection(text, "Sandbox", new SandboxStatus(agent, plugin, sandboxes).Rows());
            AppendSection(text, "Limits", Limits(agent.LimitsOf(plugin, agent.Declarations)));
        }

        AppendSection(text, "Commands", status.Commands.SelectMany(CommandRows));
        AppendSection(text, "Options", status.Options.Select(static option => (option.Name, Described(option.Description))));
        foreach (var section in features.Sections.Where(section => agent.Declarations.In(section).Any()))
        {
            var title = char.ToUpperInvariant(section.Name[0]) + section.Name[1..];
            AppendSection(text, title, agent.Declarations.In(section).Select(static item => (item.Name, Described(item.Description))));
        }

        return text.ToString();
    }

    private IEnumerable<(string Label, string Value)> Overview(ModuleAgent agent, ModuleStatus status)
    {
        yield return ("Name:", status.Name);
        yield return ("Version:", status.Version);
        yield return ("Description:", agent.Plugin?.Manifest?.Description ?? "");
        yield return ("Language:", status.IsShared ? $"{status.Kind} (shared)" : status.Kind);
        yield return ("Engine:", status.Engine);
        if (agent.Loaded is { Plugin.IsInHost: true, Runner.ProcessId: not null })
        {
            yield return ("Isolation:", "host, in a separate process without memory or process limits");
        }

        yield return ("Folder:", status.Folder);
        yield return ("Data dir:", Path.GetFullPath(options.DataFolderOf(status.Name)));
        yield return ("Hides:", string.Join(", ", status.Availability.Source.Hidden.Select(static hidden => hidden.Path)));
        yield return ("Note:", status.Availability.SourceNote);
        yield return ("State:", $"{status.State.ToString().ToLowerInvariant()} since {Time(status.Since)}");
        yield return ("Condition:", status.Availability.Explanation);
        yield return ("Mode:", modes.IsObserved(status.Name) ? "observe (changes are recorded and not sent)" : "act");
        var (url, problem) = routes.Find(status.Name);
        yield return ("Routes URL:", problem is null ? url ?? "" : $"none, because {problem}");
        yield return ("Reason:", status.Reason);
        yield return ("Blocked:", status.BlockedBy);
        yield return ("Reload failed:", status.ReloadProblem);
        yield return ("Reload needed:", agent.FindOutdatedHeapLimit() ?? "");
        yield return ("Attach:", agent.IsAttaching ? "waiting for a runner to be started by hand" : "");
        if (status.ProcessId is { } id)
        {
            yield return ("Process:", Invariant($"PID {id}, {status.CpuPercent:0.0}% CPU, {status.ResidentBytes / 1048576.0:0.0} MiB"));
        }

        var requests = agent.Account.OfRequests;
        var (failures, timeouts) = (agent.Account.Failures - requests.Failures, agent.Account.Timeouts - requests.Timeouts);
        yield return ("Calls:", Invariant($"{status.Calls} ({requests.Failures} failed, {requests.Timeouts} timed out)"));
        yield return ("Background:", failures + timeouts > 0 ? Invariant($"{failures} failed, {timeouts} timed out") : "");
        if (status.Calls > 0)
        {
            var (median, p99) = (status.MedianLatency.TotalMilliseconds, status.P99Latency.TotalMilliseconds);
            yield return ("Latency:", Invariant($"median {median:0.0} ms, p99 {p99:0.0} ms"));
        }

        yield return ("Restarts:", Invariant($"{status.Restarts}"));
        yield return ("Denied calls:", status.Denied > 0 ? Invariant($"{status.Denied} (last: {status.LastDenial})") : "");
        yield return ("Last error:", status.LastError.Length > 0 ? $"{Time(status.LastErrorTime)} {status.LastError}" : "");
        yield return ("Notifications:", List(status.NotifyTypes));
    }

    private static string DataVersion(KeySnapshot store, string module) => StoreVersionRecord.Records.Find(store, module) switch
    {
        { Problem: { } problem } => $"unknown version ({problem})",
        { Value: { MigratingFrom: { } from } record } => Invariant($"version {record.Version}; the migration from {from} has not finished"),
        { Value: { } record } => Invariant($"version {record.Version}"),
        _ => "",
    };

    private static (string Label, string Value)[] Capabilities(PluginCapabilities granted) => granted.IsUnrestricted
        ? [("unrestricted:", "the module has no manifest, so it may do everything, as in ceph-mgr")]
        :
        [
            ("documents:", List(granted.Documents)),
            ("commands:", List(granted.Commands)),
            ("store:", List(granted.Store)),
            ("remote:", List(granted.Remote)),
            ("options:", List(granted.Options)),
            ("health:", granted.Health ? "yes" : ""),
            ("progress:", granted.Progress ? "yes" : ""),
            ("cluster_log:", granted.ClusterLog ? "yes" : ""),
            ("rados:", granted.Rados ? "yes" : ""),
            ("rados_write:", granted.RadosWrite ? "yes" : ""),
            ("call_routes:", granted.CallRoutes ? "yes" : ""),
        ];

    private static (string Label, string Value)[] CommandRows(CommandDeclaration command) =>
    [
        (PrefixOf(command), Described(command.Description)),
        .. command.ArgumentHelp.Select(static help => ($"  {help.Name}", help.Description)),
    ];

    private static (string Label, string Value)[] Limits(PluginLimits limits) =>
    [
        ("memory_mib:", Amount(limits.MemoryMib)),
        ("processes:", Amount(limits.Processes)),
        ("data_mib:", Amount(limits.DataMib)),
        ("command_deadline_s:", limits.HasDeadline ? Invariant($"{limits.CommandDeadline.TotalSeconds}") : "none"),
        ("concurrency:", Invariant($"{limits.Concurrency}")),
    ];

    private static void AppendSection(StringBuilder text, string title, IEnumerable<(string Label, string Value)> rows)
    {
        var isEmpty = !rows.Any(static row => row.Value.Length > 0);
        text.Append('\n').Append(title).Append(isEmpty ? ": none\n" : ":\n");
        AppendRows(text, "  ", rows);
    }

    /// <summary>Leaves out rows without a value.</summary>
    private static void AppendRows(StringBuilder text, string indent, IEnumerable<(string Label, string Value)> rows)
    {
        var shown = rows.Where(static row => row.Value.Length > 0).ToList();
        var width = shown.Select(static row => row.Label.Length).DefaultIfEmpty().Max() + 2;
        foreach (var (label, value) in shown)
        {
            text.Append(indent).Append(ModuleText.OneLine(label.PadRight(width) + value)).Append('\n');
        }
    }

    private static string PrefixOf(CommandDeclaration command) => string.Join(
        ' ', command.Signature.Split(' ', StringSplitOptions.RemoveEmptyEntries).TakeWhile(static word => !word.Contains('=')));

    private static string Amount(int limit) => limit == PluginLimits.Unlimited ? "none" : Invariant($"{limit}");

    private static string Described(string description) => description.Trim() is { Length: > 0 } text ? text : "-";

    private static string List(ImmutableArray<string> names) => string.Join(", ", names);

    private static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);

    private static string Invariant(FormattableString text) => FormattableString.Invariant(text);
}
