using System.Globalization;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>Influences which process the kernel's OOM killer picks.</summary>
internal static class OomScore
{
    private const int Highest = 1000;

    /// <summary>In thousandths of the limit. The host is still picked if it is larger than every module by half of the limit.</summary>
    private const int Handicap = 500;

    /// <summary>Makes the kernel kill this process and its descendants before the host. Raising the score needs no privilege.</summary>
    public static void Raise(int processId)
    {
        try
        {
            var own = int.Parse(File.ReadAllText("/proc/self/oom_score_adj"), CultureInfo.InvariantCulture);
            var score = Math.Min(own + Handicap, Highest).ToString(CultureInfo.InvariantCulture);
            foreach (var member in ChildFamily.Descendants(processId))
            {
                File.WriteAllText($"/proc/{member}/oom_score_adj", score);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or /proc is read-only. The kernel then picks by size alone.
        }
    }
}
