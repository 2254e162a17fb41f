namespace MgrPlatform.Placement.Assessments;

/// <summary>Why a change is not safe.</summary>
/// <param name="Code">Modules match on it, so it never changes.</param>
/// <param name="Text">A sentence.</param>
internal sealed record Reason(bool IsUnsafe, string Code, string Text)
{
    public string Severity => IsUnsafe ? "unsafe" : "warning";

    public static Reason Unsafe(string code, string text) => new(true, code, text);

    public static Reason Warning(string code, string text) => new(false, code, text);

    public static string VerdictOf(IEnumerable<Reason> reasons) => reasons.MaxBy(static reason => reason.IsUnsafe)?.Severity ?? "safe";
}
