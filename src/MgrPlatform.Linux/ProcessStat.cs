using System.Buffers.Text;

namespace MgrPlatform.Linux;

/// <summary>The fields of /proc/PID/stat that the host uses.</summary>
/// <param name="ChildrenCpuTime">The total for the children that it has waited for.</param>
/// <param name="Started">In ticks since boot. It distinguishes a process from a later one with the same id.</param>
public readonly record struct ProcessStat(
    char State, int Parent, int Session, TimeSpan CpuTime, TimeSpan ChildrenCpuTime, int Threads, long Started, long ResidentBytes)
{
    private const int MillisecondsPerTick = 10; // USER_HZ is 100 on every Linux that .NET runs on.
    private const int FieldsUsed = 22;

    public bool IsRunnable => State == 'R';

    /// <summary>A process whose main thread has exited is shown as a zombie while its other threads still run.</summary>
    public bool HasExited => State is 'Z' or 'X' && Threads <= 1;

    public static ProcessStat? Parse(ReadOnlySpan<byte> line)
    {
        // The name in parentheses may hold anything, so the fields are counted from behind it, beginning with the state.
        var rest = line[(line.LastIndexOf((byte)')') + 1)..].TrimStart((byte)' ');
        Span<long> fields = stackalloc long[FieldsUsed];
        var count = 0;
        foreach (var range in rest.Split((byte)' '))
        {
            fields[count] = Utf8Parser.TryParse(rest[range], out long number, out _) ? number : 0;
            if (++count == FieldsUsed)
            {
                return new ProcessStat(
                    State: (char)rest[0],
                    Parent: (int)fields[1],
                    Session: (int)fields[3],
                    CpuTime: TimeSpan.FromMilliseconds((fields[11] + fields[12]) * MillisecondsPerTick),
                    ChildrenCpuTime: TimeSpan.FromMilliseconds((fields[13] + fields[14]) * MillisecondsPerTick),
                    Threads: (int)fields[17],
                    Started: fields[19],
                    ResidentBytes: fields[21] * Environment.SystemPageSize);
            }
        }

        return null;
    }
}
