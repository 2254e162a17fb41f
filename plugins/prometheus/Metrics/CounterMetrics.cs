using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Plugins.Prometheus.MetricWriter;

namespace MgrPlatform.Plugins.Prometheus.Metrics;

/// <summary>
/// Daemons' performance counters, which are nearly all of a large cluster's output. Names and labels are encoded once per counter and per
/// daemon, so writing a line only copies them and formats a number.
/// </summary>
internal sealed partial class CounterMetrics(ModuleCounterTable table)
{
    private const int Useful = 5;

    // Ceph's bits of a counter's type.
    private const int Time = 1;
    private const int Average = 4;
    private const int Growing = 8;

    private readonly OrderedDictionary<string, (string Type, string Help, List<Column> Columns)> _families = [];

    public void AddDaemons(int major)
    {
        foreach (var group in table.Groups.Items())
        {
            var type = group.Text("type");
            if (type is "mds" or "mon" or "osd" or "rbd-mirror" or "rgw" or "tcmu-runner" || (type == "cephfs-mirror" && major > 16))
            {
                AddGroup(type, group);
            }
        }
    }

    /// <summary>Adds the manager's own counters, with names that follow Prometheus' conventions.</summary>
    public void AddManager(string id)
    {
        foreach (var group in table.Groups.Items().Where(one => one.Text("type") == "mgr" && one.At("ids")[0].ValueEquals(id)))
        {
            foreach (var (counter, bits, offset) in Counters(group))
            {
                if (counter.Text("path").Split('.') is ["mgr" or "process", var name])
                {
                    var column = new Column([[]], [group.At("starts")[0].GetInt32()], offset, (bits & Time) != 0);
                    var ending = column.IsTime ? "_seconds_total" : (bits & Growing) != 0 ? "_total" : "";
                    Add($"mgrp_manager_{name}{ending}", ending.Length > 0, counter.Text("description"), column);
                    if ((bits & Average) != 0)
                    {
                        Add($"mgrp_manager_{name}_events_total", true, counter.Text("description"), column.Count);
                    }
                }
            }
        }
    }

    public async Task WriteAsync(MetricWriter writer, CancellationToken cancellationToken)
    {
        foreach (var (name, (type, help, columns)) in _families)
        {
            writer.Family(name, type, help);
            columns.ForEach(column => column.Write(writer, table.Values));
            await writer.SendAsync(cancellationToken);
        }
    }

    private static IEnumerable<(JsonElement Counter, int Bits, int Offset)> Counters(JsonElement group)
    {
        var offset = 0;
        foreach (var counter in group.Items("counters"))
        {
            var bits = (int)counter.Number("type");
            yield return (counter, bits, offset);
            offset += (bits & Average) != 0 ? 2 : 1;
        }
    }

    private void AddGroup(string type, JsonElement group)
    {
        byte[][] LabelsWith(params (string, string)[] more) => [.. group.Items("ids").Select(
            id => Labels([type == "rgw" ? ("instance_id", $"{id}") : ("ceph_daemon", $"{type}.{id}"), .. more]))];
        var plain = LabelsWith();
        int[] starts = [.. group.Items("starts").Select(static start => start.GetInt32())];
        foreach (var (counter, bits, offset) in Counters(group))
        {
            // Histograms, and counters with labels of their own, are left to ceph-exporter, as Ceph leaves them.
            var path = counter.Text("path");
            if (counter.Number("priority") < Useful || (bits & ~3) is not (0 or Average or Growing) || path.Contains('\0'))
            {
                continue;
            }

            var column = new Column(plain, starts, offset, (bits & Time) != 0);
            if (type == "rbd-mirror" && MirroredImage().Match(path) is { Success: true, Groups: var of })
            {
                path = $"rbd_mirror_image_{of[4]}";
                column = column with { Labels = LabelsWith(("pool", $"{of[1]}"), ("namespace", $"{of[2]}"), ("image", $"{of[3]}")) };
            }

            AddCounter(path, bits, counter.Text("description"), column);
            if (SyncedZone().Match(path) is { Success: true, Groups: [_, var zone, var rest] })
            {
                column = column with { Labels = LabelsWith(("source_zone", zone.Value)) };
                AddCounter($"data-sync-from-zone.{rest}", bits, counter.Text("description"), column);
            }
        }
    }

    private void AddCounter(string path, int bits, string help, Column column)
    {
        if ((bits & Average) == 0)
        {
            Add(NameOf(path), (bits & Growing) != 0, help, column);
            return;
        }

        Add(NameOf(path + "_sum"), true, help + " Total", column);
        Add(NameOf(path + "_count"), true, help + " Count", column.Count);
    }

    private void Add(string name, bool grows, string help, Column column)
    {
        _families.TryAdd(name, (grows ? "counter" : "gauge", help, []));
        _families[name].Columns.Add(column);
    }

    [GeneratedRegex(@"^rbd_mirror_image_([^/]+)/(?:([^/]+)/)?(.*)\.(replay|replay_bytes|replay_latency)$")]
    private static partial Regex MirroredImage();

    [GeneratedRegex(@"^data-sync-from-(.*)\.([^.]*)$")]
    private static partial Regex SyncedZone();

    /// <summary>One counter's value for each daemon of a group.</summary>
    private sealed record Column(byte[][] Labels, int[] Starts, int Offset, bool IsTime)
    {
        /// <summary>If this column is the sum of an average, the column with its count.</summary>
        public Column Count => this with { Offset = Offset + 1, IsTime = false };

        public void Write(MetricWriter writer, ReadOnlySpan<ulong> values)
        {
            for (var i = 0; i < Starts.Length; i++)
            {
                if (IsTime)
                {
                    writer.Sample(Labels[i], values[Starts[i] + Offset] / 1e9);
                }
                else
                {
                    writer.Sample(Labels[i], values[Starts[i] + Offset]);
                }
            }
        }
    }
}
