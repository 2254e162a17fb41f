using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Features.Reports;
using MgrPlatform.Modules.Features.Schedules;

namespace MgrPlatform.Modules.Hosting;

/// <summary>Decides which commands a manager may no longer send when its term has ended.</summary>
public static class FenceRules
{
    public static bool IsFenced(CommandTarget target, JsonObject command)
    {
        var request = new CommandRequest(command, default, CommandCaller.Local);

        // Only the replaced manager knows the clients that its modules opened after its last beacon.
        return ChangeRules.IsBuiltInChange(target, request) != false && !StoresScheduleResult(request) && !ClientBlocklist.IsOwn(command);
    }

    /// <summary>
    /// The successor waits for the result of a run in progress. Each term has its own key, so this overwrites nothing. The health checks
    /// that the run has set have one key, which a successor with newer checks writes again.
    /// </summary>
    private static bool StoresScheduleResult(CommandRequest request) =>
        request.Prefix is "config-key set" or "config-key rm"
        && request.Command["key"]?.ToString() is { } key
        && (ScheduleStore.IsRunKey(key) || key.StartsWith(HealthRecord.Records.Prefix, StringComparison.Ordinal));
}
