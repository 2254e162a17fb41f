using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Features.Actions;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>The commands <c>module job ls</c>, <c>show</c>, <c>pause</c>, <c>resume</c> and <c>cancel</c>.</summary>
internal sealed class JobCommands(ModuleDirectory modules, JobDriver driver, ActionLog actions, ModuleModes modes) : IHostFeature
{
    private const int MaxListedNoteLength = 100;

    public void Register(FeatureRegistry registry)
    {
        registry.AddCommands("module job ls", ListAsync);
        registry.AddCommands("module job show", ShowAsync);
        registry.AddCommands(
            "module job pause", (request, token) => ChangeAsync(request, new JobRequest.Pause(IdIn(request)), "paused", token));
        registry.AddCommands(
            "module job resume", (request, token) => ChangeAsync(request, new JobRequest.Resume(IdIn(request)), "resumed", token));
        registry.AddCommands("module job cancel", CancelAsync);
    }

    private static string IdIn(CommandRequest request) => $"{request.Command["job"]}";

    private static string[] Row(JobStatus status) =>
    [
        status.Module,
        status.Job.Id,
        status.StatusText,
        status.Percent ?? "-",
        status.RemainingSeconds is { } seconds ? CellText.Duration(seconds) : "-",
        CellText.Time(status.Job.Started),
        status.Note.Length > 0 ? ModuleText.Cut(status.Note, MaxListedNoteLength)
            : status is { Job.IsActive: true, IsInStep: false } ? $"next step at {CellText.Time(status.Job.NextStep)}" : "-",
    ];

    private static void WriteList(Utf8JsonWriter writer, List<JobStatus> jobs)
    {
        writer.WriteStartArray();
        foreach (var job in jobs)
        {
            writer.WriteStartObject();
            job.Write(writer);
            writer.WriteBoolean("observed", job.Job.Observed);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static IEnumerable<string> TextsIn(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().SelectMany(static member => TextsIn(member.Value).Append(member.Name)),
        JsonValueKind.Array => json.EnumerateArray().SelectMany(TextsIn),
        _ => [json.ToString()],
    };

    private async Task<CommandResult> ListAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var jobs = await driver.ListAsync(modules.NamedOrAll(request), cancellationToken);
        return StructuredOutput.IsStructured(request.Format)
            ? new CommandResult(0, StructuredOutput.Render(writer => WriteList(writer, jobs), request.Format), "")
            : CommandResult.Success(CommandOutput.Table([
                ["MODULE", "JOB", "STATUS", "PROGRESS", "REMAINING", "STARTED", "MESSAGE"], .. jobs.Select(Row),
            ]));
    }

    private async Task<CommandResult> ShowAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var (agent, id) = (modules.NamedBy(request), IdIn(request));
        var status = await driver.FindAsync(agent.Name, id, cancellationToken) ?? throw JobRules.NotFound(id);
        if (status.Job.State is { } state && TextsIn(state).Any(text => agent.Secrets.Apply(text) != text))
        {
            status = status with { Job = status.Job with { State = JsonElement.Parse("\"(hidden, because it contains a secret)\"") } };
        }

        var format = StructuredOutput.IsStructured(request.Format) ? request.Format : "json-pretty";
        return new CommandResult(0, StructuredOutput.Render(status.WriteWithState, format), "");
    }

    private Task<CommandResult> CancelAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var isForced = request.Command["force"]?.GetValueKind() == JsonValueKind.True;
        var cancel = new JobRequest.Cancel(IdIn(request), isForced);
        return ChangeAsync(request, cancel, isForced ? "cancelled" : "cancelling", cancellationToken);
    }

    private async Task<CommandResult> ChangeAsync(
        CommandRequest request, JobRequest change, string outcome, CancellationToken cancellationToken)
    {
        var (module, id) = (modules.NamedBy(request).Name, IdIn(request));
        var isObservedInActMode = !modes.IsObserved(module) && await driver.FindAsync(module, id, cancellationToken)
            is { Job.Observed: true } and ({ Job.IsFinished: false } or { HasFailed: true });
        if (isObservedInActMode && change is JobRequest.Resume)
        {
            return CommandResult.Failure(Errno.PermissionDenied, $"the job '{id}' was not resumed: {JobModes.CannotAct}");
        }

        var result = await driver.RequestAsync(module, change, cancellationToken);
        if (!result.IsSuccess)
        {
            return result;
        }

        var subcommand = request.Prefix.Split(' ')[^1];
        actions.Add(module, $"command '{request.Prefix}' by {request.Caller.Name}", $"job {subcommand} {id}", ModuleAction.Succeeded);
        var note = await driver.FindAsync(module, id, cancellationToken) is { WaitingFor: JobStatus.ActMode }
            ? $", but it waits, because the module is in observe mode; to let it continue, run: {modes.ActCommand(module)}"
            : isObservedInActMode && change is JobRequest.Cancel ? " without its clean-up, because it ran in observe mode" : "";
        return CommandResult.FromStatus($"{outcome} the job '{id}' of module '{module}'{note}");
    }
}
