using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>Copies jobs to Ceph's <c>progress</c> module, because <c>ceph progress</c> lists only that module's events.</summary>
internal sealed class CephProgressFeed(ModuleDirectory modules, JobDriver driver, HostSignals signals) : IHostFeature
{
    private ModuleJobs _sent = ModuleJobs.Empty;
    private int _run;
    private Task _sending = Task.CompletedTask;

    public void Register(FeatureRegistry registry) => registry.AddStep("ceph progress", Feed);

    private static string EventId(JobStatus status) => $"{status.Module}/{status.Job.Id}/{status.Job.Number}";

    private static async Task SendChangesAsync(ModuleAgent progress, ModuleJobs before, ModuleJobs jobs, CancellationToken stopping)
    {
        foreach (var module in jobs.FindChangedSince(before))
        {
            await SendAsync(progress, before.Of(module), jobs.Of(module), stopping);
        }
    }

    private static async Task SendAsync(
        ModuleAgent progress, ImmutableArray<JobStatus> before, ImmutableArray<JobStatus> jobs, CancellationToken stopping)
    {
        var (updated, ended) = JobStatus.CompareProgress(before, jobs, EventId);
        foreach (var status in updated)
        {
            await CallAsync(progress, "update", [EventId(status), ModuleText.OneLine(status.Job.Title), status.Job.Progress], stopping);
        }

        foreach (var id in ended)
        {
            var phase = jobs.FirstOrDefault(status => status.Job.IsFinished && EventId(status) == id)?.Job.Phase;
            if (phase == JobRecord.Done)
            {
                await CallAsync(progress, "complete", [id], stopping);
            }
            else
            {
                await CallAsync(progress, "fail", [id, phase ?? "stopped"], stopping);
            }
        }
    }

    private static async Task CallAsync(ModuleAgent progress, string method, JsonNode?[] arguments, CancellationToken stopping)
    {
        try
        {
            await progress.RemoteAsync(
                method,
                mustBeReadOnly: false,
                writer =>
                {
                    writer.WriteString("caller", "mgr");
                    writer.WriteString("method", method);
                    writer.WritePropertyName("args");
                    new JsonArray(arguments).WriteTo(writer);
                },
                stopping);
        }
        catch (PluginSdk.ModuleCallException error)
        {
            progress.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"the progress of a job was not delivered: {error.Message}");
        }
    }

    private void Feed()
    {
        if (!_sending.IsCompleted
            || modules.Find("progress") is not { Current: { Phase: RunPhase.Serving, Plugin.IsCephPlugin: true } run } agent)
        {
            return;
        }

        // A new run of that module knows no events.
        var before = run.Number == _run ? _sent : ModuleJobs.Empty;
        (_sent, _run) = (driver.Current, run.Number);
        if (_sent != before)
        {
            _sending = SendChangesAsync(agent, before, _sent, signals.Stopping);
        }
    }
}
