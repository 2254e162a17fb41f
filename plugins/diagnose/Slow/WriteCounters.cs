using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>A counter of operations and their total duration.</summary>
internal readonly record struct TimeCounter(ulong Nanoseconds, ulong Count)
{
    /// <summary>In milliseconds, or 0 without an operation.</summary>
    public double Average => Count > 0 ? Nanoseconds / 1e6 / Count : 0;

    /// <summary>It is empty if the OSD has restarted in between.</summary>
    public TimeCounter Since(TimeCounter start) =>
        Nanoseconds < start.Nanoseconds || Count < start.Count ? default : new(Nanoseconds - start.Nanoseconds, Count - start.Count);
}

/// <summary>An OSD's counters of writes, since its start or within a period. One that it does not report is empty.</summary>
internal readonly record struct WriteCounters(TimeCounter Commits, TimeCounter ReplicaWrites)
{
    private const int AverageType = 4;

    /// <summary>Reads the parts of a counter table.</summary>
    public static Dictionary<int, WriteCounters> ReadAll(JsonElement groups, ReadOnlySpan<ulong> values)
    {
        Dictionary<int, WriteCounters> all = [];
        foreach (var group in groups.Items().Where(static group => group.Text("type") == "osd"))
        {
            var commits = FindOffset(group, "bluestore.txc_commit_lat") ?? FindOffset(group, "bluestore.commit_lat");
            var replicaWrites = FindOffset(group, "osd.subop_w_latency");
            foreach (var (id, start) in group.Items("ids").Zip(group.Items("starts")))
            {
                if ((commits ?? replicaWrites) is not null && int.TryParse(id.GetString(), out var osd))
                {
                    var own = values[start.GetInt32()..];
                    all[osd] = new WriteCounters(Read(own, commits), Read(own, replicaWrites));
                }
            }
        }

        return all;
    }

    public static Dictionary<int, WriteCounters> Between(Dictionary<int, WriteCounters> earlier, Dictionary<int, WriteCounters> later) =>
        later.Keys.Where(earlier.ContainsKey).ToDictionary(static osd => osd, osd => later[osd].Since(earlier[osd]));

    private static TimeCounter Read(ReadOnlySpan<ulong> values, int? offset) =>
        offset is { } at ? new(values[at], values[at + 1]) : default;

    private static int? FindOffset(JsonElement group, string path)
    {
        var offset = 0;
        foreach (var counter in group.Items("counters"))
        {
            var isAverage = ((int)counter.Number("type") & AverageType) != 0;
            if (isAverage && counter.Text("path") == path)
            {
                return offset;
            }

            offset += isAverage ? 2 : 1;
        }

        return null;
    }

    private WriteCounters Since(WriteCounters start) => new(Commits.Since(start.Commits), ReplicaWrites.Since(start.ReplicaWrites));
}
