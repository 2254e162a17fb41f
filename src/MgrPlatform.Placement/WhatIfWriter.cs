using System.Globalization;
using System.Text.Json;
using MgrPlatform.Contract;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>Writes the result of <c>get_what_if</c>, once.</summary>
internal sealed class WhatIfWriter(Utf8JsonWriter json, PgMapper before, ClusterUsage usage)
{
    private readonly List<(string Pg, int[] Osds)> _changed = [];
    private long? _movedBytes = 0;

    public void Write(WhatIf result)
    {
        json.WriteStartObject();
        json.WriteStartArray("moves");
        foreach (var pool in before.OsdMap.Client.Pools.Keys.Order())
        {
            WriteMoves(pool, result.After);
        }

        json.WriteEndArray();
        json.WriteSize("moved_bytes", _movedBytes);
        json.WriteStartObject("mapped");
        _changed.ForEach(pg => json.WriteIds(pg.Pg, pg.Osds));
        json.WriteEndObject();
        WriteUsage(result.After);
        WriteReasons("dropped_upmaps", result.DroppedUpmaps);
        WriteReasons("refused", result.Refused);
        json.WriteStartArray("inactive");
        result.Inactive.ForEach(pg => json.WriteStringValue(pg.ToString()));
        json.WriteEndArray();
        json.WriteObjects("commands", result.Items, pg => WriteCommand(pg.Key, pg.Value));
        json.WriteEndObject();
    }

    private void WriteUsage(PgMapper after)
    {
        var projection = new UsageProjection(usage, after);
        json.WriteStartObject("projected");
        foreach (var osd in projection.Osds)
        {
            json.WriteSize(osd.ToString(CultureInfo.InvariantCulture), projection.Used(osd));
        }

        json.WriteEndObject();
        json.WriteStartObject("free");
        foreach (var (id, name) in after.OsdMap.Client.PoolNames)
        {
            json.WriteSize(name, projection.FreeSpace(id));
        }

        json.WriteEndObject();
    }

    private void WriteMoves(long id, PgMapper after)
    {
        var pool = before.OsdMap.Client.Pools[id];
        var reports = usage.ReportsOf(id);
        var (oldPgs, newPgs) = (before.OpenPool(id), after.OpenPool(id));
        for (var seed = 0u; seed < oldPgs.Count; seed++)
        {
            var pg = new PgId(id, seed);
            oldPgs.MoveTo(seed);
            newPgs.MoveTo(seed);
            var oldOsds = Shards.Mapped(before.OsdMap, pg, oldPgs);
            var newOsds = Shards.Mapped(after.OsdMap, pg, newPgs);
            var bytes = reports.ShardBytes(seed);
            if (oldOsds.SequenceEqual(newOsds))
            {
                continue;
            }

            var name = pg.ToString();
            _changed.Add((name, newOsds.ToArray()));
            foreach (var (source, target) in Shards.Moves(pool, oldOsds, newOsds))
            {
                _movedBytes += target == Shards.NoOsd ? 0 : bytes;
                json.WriteStartArray();
                json.WriteStringValue(name);
                json.WriteId(source);
                json.WriteId(target);
                json.WriteValue(bytes);
                json.WriteEndArray();
            }
        }
    }

    private void WriteReasons(string name, Dictionary<PgId, string> reasons)
    {
        json.WriteStartObject(name);
        foreach (var (pg, reason) in reasons)
        {
            json.WriteString(pg.ToString(), reason);
        }

        json.WriteEndObject();
    }

    private void WriteCommand(PgId pg, IReadOnlyList<(int From, int To)> pairs)
    {
        json.WriteString("prefix", pairs.Count > 0 ? "osd pg-upmap-items" : "osd rm-pg-upmap-items");
        json.WriteString("pgid", pg.ToString());
        if (pairs.Count > 0)
        {
            json.WriteIds("id", [.. pairs.SelectMany(static pair => new[] { pair.From, pair.To })]);
        }
    }
}
