namespace MgrPlatform.Cli.Guard;

/// <summary>Prints what guard is waiting for, as plain lines that also suit the log of a script.</summary>
internal sealed class GuardLog(TextWriter output, TimeProvider time)
{
    private static readonly TimeSpan CountInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(5);

    private readonly long _started = time.GetTimestamp();
    private readonly HashSet<string> _kinds = [];
    private string _printed = "";
    private TimeSpan _printedAt;

    public TimeSpan Elapsed => time.GetElapsedTime(_started);

    /// <summary>What guard is waiting for now.</summary>
    public string Subject { get; set; } = "the monitors";

    public static string List(IEnumerable<string> reasons) => string.Concat(reasons.Select(static reason => $"\n  - {reason}"));

    public void Print(string text, params IEnumerable<string> reasons) =>
        output.WriteLine($"[{(int)Elapsed.TotalMinutes}:{Elapsed.Seconds:00}] {text}{List(reasons)}");

    /// <summary>A line that differs from an earlier one only in its numbers is printed less often, and without the reasons.</summary>
    public void Waiting(string subject, params IEnumerable<string> reasons)
    {
        Subject = subject;
        var isNew = _kinds.Add(string.Concat(subject.Where(char.IsLetter)));
        if (isNew || Elapsed - _printedAt >= (subject == _printed ? RepeatInterval : CountInterval))
        {
            Print($"Waiting for {subject}.", isNew ? reasons : []);
            _printed = subject;
            _printedAt = Elapsed;
        }
    }
}
