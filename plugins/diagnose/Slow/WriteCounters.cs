using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>An OSD's counters of writes, since its start or within a period.</summary>
/// <param name="ReplicaTime">In nanoseconds.</param>
internal readonly record struct WriteCounters(ulong PrimaryWrites, ulong ReplicaWrites, ulong ReplicaTime)
{
    private const int AverageType = 4;

    public double Writes => (double)PrimaryWrites + ReplicaWrites;

    /// <summary>In milliseconds, or 0 without a replica write.</summary>
    public double ReplicaLatency => ReplicaWrites > 0 ? ReplicaTime / 1e6 / ReplicaWrites : 0;

    /// <summary>Reads the parts of a counter table.</summary>
    public static Dictionary<int, WriteCounters> ReadAll(JsonElement groups, ReadOnlySpan<ulong> values)
    {
        Dictionary<int, WriteCounters> all = [];
        foreach (var group in groups.Items().Where(static group => group.Text("type") == "osd"))
        {
            if (FindOffset(group, "osd.op_w") is not { } primary || FindOffset(group, "osd.subop_w_latency") is not { } replica)
            {
                continue;
            }

            foreach (var (id, start) in group.Items("ids").Zip(group.Items("starts")))
            {
                if (int.TryParse(id.GetString(), out var osd))
                {
                    var own = values[start.GetInt32()..];
                    all[osd] = new WriteCounters(own[primary], ReplicaWrites: own[replica + 1], ReplicaTime: own[replica]);
                }
            }
        }

        return all;
    }

    /// <summary>It leaves out an OSD that has restarted in between.</summary>
    public static Dictionary<int, WriteCounters> Between(Dictionary<int, WriteCounters> earlier, Dictionary<int, WriteCounters> later)
    {
        Dictionary<int, WriteCounters> period = [];
        foreach (var (osd, end) in later)
        {
            if (earlier.TryGetValue(osd, out var start) && !end.IsBelow(start))
            {
                period[osd] = new WriteCounters(
                    end.PrimaryWrites - start.PrimaryWrites, end.ReplicaWrites - start.ReplicaWrites, end.ReplicaTime - start.ReplicaTime);
            }
        }

        return period;
    }

    private static int? FindOffset(JsonElement group, string path)
    {
        var offset = 0;
        foreach (var counter in group.Items("counters"))
        {
            if (counter.Text("path") == path)
            {
                return offset;
            }

            offset += ((int)counter.Number("type") & AverageType) != 0 ? 2 : 1;
        }

        return null;
    }

    private bool IsBelow(WriteCounters other) =>
        PrimaryWrites < other.PrimaryWrites || ReplicaWrites < other.ReplicaWrites || ReplicaTime < other.ReplicaTime;
}
