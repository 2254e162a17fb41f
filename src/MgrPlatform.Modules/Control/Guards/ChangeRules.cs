using System.Collections.Frozen;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Control.Guards;

/// <summary>Decides whether a module's command or remote call may change something.</summary>
internal static class ChangeRules
{
    private static readonly FrozenSet<string> CephMethodReads =
    [
        "balancer.gather_telemetry", "crash.ls", "crash.do_ls", "crash.do_info", "crash.do_json_report",
        "devicehealth.get_time_format", "devicehealth.get_recent_device_metrics", "orchestrator._select_orchestrator",
        "volumes.subvolume_ls", "volumes.subvolume_info", "volumes.subvolume_getpath",
    ];

    /// <summary>Whether a manifest names anything that observe mode restricts.</summary>
    public static bool DeclaresChanges(PluginCapabilities capabilities) =>
        capabilities is not { Rados: false, CallRoutes: false, Remote: [], Options: [] }
        || !capabilities.Commands.All(CommandNames.AlwaysReads);

    /// <param name="declared">The declaration of <paramref name="owner"/>, the module of this host that has the command.</param>
    /// <returns>Null for a command that is not classified.</returns>
    public static bool? IsChange(CommandTarget target, CommandRequest request, Plugin? owner, CommandDeclaration? declared)
    {
        var isBuiltInChange = IsBuiltInChange(target, request);
        if (isBuiltInChange is not null || target.IsDaemon)
        {
            return isBuiltInChange;
        }

        if (owner is { IsCephPlugin: false })
        {
            return declared?.Permission != "r";
        }

        if (CephCommandTable.Find(CephCommandTable.Module, request.Prefix) is { } row)
        {
            return !row.OnlyReads(request.Command);
        }

        // Modules of ceph-mgr declare some changing commands as 'r', such as 'balancer execute'.
        return owner is null || declared?.Permission == "r" ? null : true;
    }

    /// <summary>Null for a command that is not known to be built into its target.</summary>
    public static bool? IsBuiltInChange(CommandTarget target, CommandRequest request)
    {
        if (target.IsDaemon && request.Command.ContainsKey("output-file"))
        {
            return true; // Since 20.2 any such command can write its output to a file on the daemon's host.
        }

        return !target.IsDaemon && CommandNames.FindBuiltIn(request.Prefix) is { } builtIn
            ? builtIn.Declaration.Traits.HasFlag(CommandTraits.Write)
            : !FindCephBuiltIn(target, request.Prefix)?.OnlyReads(request.Command);
    }

    /// <summary>For a method that is not declared as read-only. A module that calls itself stays in its own mode.</summary>
    public static bool IsChange(string caller, Plugin? callee, string method) =>
        callee?.Name != caller && !(callee is { IsCephPlugin: true } && CephMethodReads.Contains($"{callee.Name}.{method}"));

    public static CephCommandRow? FindCephBuiltIn(CommandTarget target, string prefix) =>
        CephCommandTable.Find(target.IsDaemon ? target.Type : CephCommandTable.Cluster, prefix);
}
