namespace MgrPlatform.Monitor.Daemon;

/// <summary>How much longer than usual a monitor here must be waited for, by the threads that wait for a processor.</summary>
internal sealed class MachineLoad
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A thread that wakes is still served at once with so many others for each processor.
    private const double Harmless = 2;
    private const double MaxFactor = 15;
    private const double Fading = 0.8;

    // The machine's, as the threads are: a container may have fewer.
    private readonly int _processors = Math.Max(1, Read("/proc/stat").Count(static line => line is ['c', 'p', 'u', not ' ', ..]));
    private double _factor = 1;

    public double Measure()
    {
        var running = Read("/proc/loadavg").FirstOrDefault("").Split(' ', '/') is [_, _, _, var now, ..] && int.TryParse(now, out var count)
            ? count
            : 0;
        return _factor = Math.Clamp(Math.Max(((double)running / _processors) - Harmless, _factor * Fading), 1, MaxFactor);
    }

    private static string[] Read(string file)
    {
        try
        {
            return File.ReadAllLines(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return []; // Hidden from this service, or no descriptor is left.
        }
    }
}
