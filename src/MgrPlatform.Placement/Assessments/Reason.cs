namespace MgrPlatform.Placement.Assessments;

/// <summary>Why a change is not safe.</summary>
/// <param name="Code">Modules match on it, so it never changes.</param>
/// <param name="Text">A sentence.</param>
internal sealed record Reason(bool IsUnsafe, string Code, string Text)
{
    private const string NotSimulatedCode = "not_simulated";
    private const string NoStatisticsCode = "unknown_sizes";
    private const string AssumedWaitCode = "assumed_wait";

    /// <summary>What to wait for, if that is enough to remove the reason. One or more sentences.</summary>
    public string? Remedy { get; init; }

    /// <summary>Whether the harm comes only when the data has moved.</summary>
    public bool NeedsBackfill { get; init; }

    /// <summary>Whether it reports a lack of knowledge, which makes the assessment incomplete.</summary>
    public bool IsGap => Code is NotSimulatedCode or NoStatisticsCode or AssumedWaitCode;

    public bool IsAssumedWait => Code == AssumedWaitCode;

    public string Severity => IsUnsafe ? "unsafe" : "warning";

    public static Reason Unsafe(string code, string text) => new(true, code, text);

    public static Reason Warning(string code, string text) => new(false, code, text);

    public static Reason NotSimulated(string text) => Warning(NotSimulatedCode, text);

    public static Reason NoStatistics(string text) => Warning(NoStatisticsCode, text);

    public static Reason AssumedWait(string text) => Warning(AssumedWaitCode, text);

    public static Reason NoTarget(string text) => Warning("no_target", text);

    public static string VerdictOf(IEnumerable<Reason> reasons) => reasons.MaxBy(static reason => reason.IsUnsafe)?.Severity ?? "safe";
}
