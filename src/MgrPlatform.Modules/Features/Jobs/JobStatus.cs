using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Tables;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>A job as operators and its module see it.</summary>
/// <param name="WaitingFor">What keeps its next step from starting, or null.</param>
/// <param name="IsInStep">Its step or clean-up is running.</param>
internal sealed record JobStatus(string Module, JobRecord Job, string? WaitingFor = null, bool IsInStep = false)
{
    /// <summary>What a job with real changes waits for while its module is observed.</summary>
    public const string ActMode = "act mode";

    /// <summary>What a due job waits for while the module runs as many steps as it may.</summary>
    public const string FreeSlot = "a free slot";

    /// <summary>What a clean-up waits for, or a job that has replaced one whose step still runs.</summary>
    public const string PreviousStep = "the previous step to end";

    private const double MaxRemainingSeconds = 3650 * 86400;
    private const int MaxProgressEvents = 16;

    public bool IsFailing => Job.IsActive && Job.Error.Length > 0;

    public bool HasFailed => Job.Phase == JobRecord.Failed;

    public string Status => IsFailing && Job.Phase != JobRecord.Cancelling ? "failing" : Job.Phase;

    /// <summary>For people, who must not take a waiting job for a running one, or observed work for real work.</summary>
    public string StatusText =>
        (Status == JobRecord.Running && WaitingFor is not null ? "waiting" : Status) + (Job.Observed ? " (observed)" : "");

    public string? Percent => Job.Progress is { } progress ? $"{(int)Math.Round(progress * 100, 4)}%" : null;

    /// <summary>What an operator most needs to know about it, on one line.</summary>
    public string Note =>
        WaitingFor is { } cause ? $"waiting for {cause}" : ModuleText.OneLine(IsFailing || HasFailed ? Job.Error : Job.Message);

    public double? RemainingSeconds
    {
        get
        {
            if (WaitingFor is not (null or FreeSlot) || Job is not { Baseline: { } baseline, Progress: { } progress })
            {
                return null;
            }

            var seconds = (Job.Updated - baseline.Time).TotalSeconds * (1 - progress) / (progress - baseline.Progress);
            return seconds is > 0 and < MaxRemainingSeconds ? Math.Round(seconds) : null;
        }
    }

    /// <summary>How a module's progress events change, in <c>ceph -s</c> and in Ceph's <c>progress</c> module.</summary>
    /// <returns>The jobs whose event is new or different, and the IDs of the events that have ended.</returns>
    public static (IEnumerable<JobStatus> Updated, IEnumerable<string> Ended) CompareProgress(
        IEnumerable<JobStatus> before, IEnumerable<JobStatus> after, Func<JobStatus, string> eventId)
    {
        var (shownBefore, shown) = (WithProgressEvent(before), WithProgressEvent(after));
        return (shown.Except(shownBefore), shownBefore.Select(eventId).Except(shown.Select(eventId)));

        // Only the oldest jobs have an event, because every report to the monitors has all events.
        static List<JobStatus> WithProgressEvent(IEnumerable<JobStatus> jobs) =>
            [.. jobs.Where(static status => status.Job is { IsFinished: false, Progress: not null }).Take(MaxProgressEvents)];
    }

    /// <summary>Writes its members into the current object, except for the state.</summary>
    public void Write(Utf8JsonWriter writer)
    {
        writer.WriteString("module", Module);
        writer.WriteString("id", Job.Id);
        writer.WriteString("name", Job.Name);
        writer.WriteString("key", Job.Key);
        writer.WriteString("title", Job.Title);
        writer.WriteString("status", Status);
        writer.WriteBoolean("finished", Job.IsFinished);
        writer.WriteString("waiting_for", WaitingFor);
        writer.WriteBoolean("in_step", IsInStep);
        WriteNumber(writer, "progress", Job.Progress);
        WriteNumber(writer, "remaining_s", RemainingSeconds);
        writer.WriteString("message", Job.Message);
        writer.WriteString("error", Job.Error);
        writer.WriteNumber("steps", Job.Steps);
        writer.WriteString("started", CellText.Time(Job.Started));
        writer.WriteString("updated", CellText.Time(Job.Updated));
        writer.WriteString("next_step", Job.IsActive ? CellText.Time(Job.NextStep) : null);
    }

    public void WriteWithState(Utf8JsonWriter writer)
    {
        writer.WriteStartObject();
        Write(writer);
        writer.WritePropertyName("state");
        (Job.State ?? JsonElement.Parse("null")).WriteTo(writer);
        writer.WriteEndObject();
    }

    private static void WriteNumber(Utf8JsonWriter writer, string name, double? value)
    {
        if (value is { } number)
        {
            writer.WriteNumber(name, number);
        }
        else
        {
            writer.WriteNull(name);
        }
    }
}
