using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.Modules.Features.Reports;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>One <c>schedule</c> request.</summary>
internal sealed class ScheduleCall(
    HostEnvironment env, WorkOptions options, ActionTriggers triggers, HealthKeeper health, ModuleAgent agent, ModuleRun run,
    ScheduleDeclaration schedule)
{
    public async Task<ScheduleInput> RunAsync(ScheduleEffect.Start start)
    {
        var work = new WorkItem("schedule", schedule.Name, schedule.Name, schedule.Timeout, start.IsManual ? " (manual)" : "");
        WorkResult? result = null;
        health.BeginSchedule(agent.Name, schedule.Name);
        try
        {
            result = await new WorkCall(env, options, triggers, agent, run, work).RunAsync(writer => Write(writer, start));
        }
        finally
        {
            health.EndSchedule(agent.Name, schedule.Name, run.Number, hasSucceeded: result is { Error: "" });
        }

        return result is null ? new ScheduleInput.NotStarted() : new ScheduleInput.Finished(result.Error);
    }

    private void Write(Utf8JsonWriter writer, ScheduleEffect.Start start)
    {
        writer.WriteString("name", schedule.Name);
        writer.WriteNumber("due", start.Due.ToUnixTimeMilliseconds() / 1000.0);
        if (start.Previous is { } previous)
        {
            writer.WriteNumber("previous", previous.ToUnixTimeMilliseconds() / 1000.0);
        }
        else
        {
            writer.WriteNull("previous");
        }

        writer.WriteString("trigger", start.IsManual ? "manual" : "timer");
    }
}
