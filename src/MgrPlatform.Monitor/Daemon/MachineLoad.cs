namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// Estimates the factor by which timeouts must grow on an overloaded host, from the number of runnable threads per CPU.
/// </summary>
internal sealed class MachineLoad
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Up to this many runnable threads per CPU, a thread that wakes up is still scheduled promptly.
    private const double NormalThreadsPerCpu = 2;
    private const double MaxFactor = 15;
    private const double Decay = 0.8;

    // Counts the host's CPUs and not the container's, because /proc/loadavg counts the threads of the whole host.
    private readonly int _cpus = Math.Max(1, Read("/proc/stat").Count(static line => line is ['c', 'p', 'u', not ' ', ..]));
    private double _factor = 1;

    public double Measure()
    {
        var running = Read("/proc/loadavg").FirstOrDefault("").Split(' ', '/') is [_, _, _, var now, ..] && int.TryParse(now, out var count)
            ? count
            : 0;
        return _factor = Math.Clamp(Math.Max(((double)running / _cpus) - NormalThreadsPerCpu, _factor * Decay), 1, MaxFactor);
    }

    private static string[] Read(string file)
    {
        try
        {
            return File.ReadAllLines(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return []; // The file is hidden from this service, or the process is out of file descriptors.
        }
    }
}
