namespace MgrPlatform.Monitor.Migration;

/// <summary>Prints each step of a conversion, and the progress of long steps.</summary>
public sealed class MigrationProgress(TextWriter output, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private long _printedAt;

    public void Step(string name)
    {
        output.WriteLine(name);
        _printedAt = time.GetTimestamp();
    }

    public void Count(ulong done, ulong total, string unit)
    {
        if (time.GetElapsedTime(_printedAt) >= Interval)
        {
            Step($"  {done} of {total} {unit}");
        }
    }
}
