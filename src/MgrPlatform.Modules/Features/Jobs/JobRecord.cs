using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Features.Background;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>What the cluster stores about one job.</summary>
/// <param name="Number">Counts the module's starts, and so distinguishes a job from an earlier one with the same ID.</param>
/// <param name="Phase">One of the constants of this type.</param>
/// <param name="State">The module's own data.</param>
/// <param name="Steps">The calls that have ended, including failed ones.</param>
/// <param name="Failures">The calls that have failed in a row.</param>
/// <param name="Error">That of the last call if it has failed, or the reason of a failed job.</param>
/// <param name="Baseline">Where the estimate of the remaining time starts.</param>
internal sealed partial record JobRecord(
    int Format,
    string Name,
    string Key,
    string Title,
    DateTimeOffset Started,
    DateTimeOffset Updated,
    DateTimeOffset NextStep,
    string Phase,
    JsonElement? State,
    long Number = 0,
    long Steps = 0,
    double? Progress = null,
    string Message = "",
    int Failures = 0,
    string Error = "",
    JobBaseline? Baseline = null,
    bool Observed = false)
{
    /// <summary>Every job that has not failed has this format, so that it continues on a manager that reads no other.</summary>
    public const int BaseFormat = 1;

    /// <summary>It adds the phase <see cref="Failed"/>. A manager that cannot read it neither runs nor deletes the job.</summary>
    public const int FailedFormat = 2;

    public const string Running = "running";
    public const string Blocked = "blocked";
    public const string Paused = "paused";
    public const string Cancelling = "cancelling";
    public const string Cancelled = "cancelled";
    public const string Done = "done";
    public const string Failed = "failed";

    /// <summary>When 0.10.0 paused an observed job in act mode, it stored this message in place of <see cref="Observed"/>.</summary>
    private const string FormerlyObserved =
        "its changes in observe mode were not made; cancel it with --force and start it again, or resume it";

    /// <summary>It was started in observe mode, so its state may assume changes that were never made.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Observed { get; init; } = Observed || (Phase == Paused && Message == FormerlyObserved);

    public string Id => IdOf(Name, Key);

    public bool IsFinished => Phase is Done or Cancelled or Failed;

    /// <summary>The module gets further calls for it.</summary>
    public bool IsActive => Phase is Running or Blocked or Cancelling;

    public static string IdOf(string name, string key) => key.Length == 0 ? name : $"{name}/{key}";

    public static bool IsValidKey(string key) => KeyPattern().IsMatch(key);

    /// <summary>A job that was updated in the future is due too, because the clock was set back.</summary>
    public bool IsDue(DateTimeOffset now) => NextStep <= now || Updated > now;

    /// <summary>It is the same job as in an earlier record, and no result of a call was stored since.</summary>
    public bool IsAtStepOf(JobRecord earlier) => Number == earlier.Number && Steps == earlier.Steps;

    public bool IsValid() =>
        WorkName.IsValid(Name) && IsValidKey(Key) && (IsActive || IsFinished || Phase == Paused)
        && Progress is null or (>= 0 and <= 1) && Baseline?.Progress is null or (>= 0 and <= 1)
        && TermRecord.IsPlausible(Updated) && TermRecord.IsPlausible(NextStep)
        && (State is not { } state || JobStep.FindStateProblem(state) is null);

    [GeneratedRegex(@"^[A-Za-z0-9_.,:=+@-]{0,128}\z")]
    private static partial Regex KeyPattern();
}

/// <summary>The first progress that a job has reported since it last stood still or lost progress.</summary>
internal sealed record JobBaseline(DateTimeOffset Time, double Progress);
