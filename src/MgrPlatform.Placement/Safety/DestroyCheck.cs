using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Safety;

/// <summary>The answer to <c>osd safe-to-destroy</c>.</summary>
public sealed class DestroyCheck
{
    private readonly List<int> _safe = [];
    private readonly List<int> _active = [];
    private readonly List<int> _missingStats = [];
    private readonly List<int> _storingPgs = [];
    private readonly int _unknownPgs;
    private readonly int _mappedPgs;

    public DestroyCheck(IPgStatistics statistics, OsdMap map, SortedSet<int> osds)
    {
        _unknownPgs = statistics.UnknownPgCount;
        if (HasUnknownPgs)
        {
            return;
        }

        var pgs = new ReportedPgs(statistics, map);
        var areAllClean = !statistics.PgsInState(static state => !state.IsKnownClean()).Any();
        foreach (var osd in osds)
        {
            var mapped = map.Exists(osd) ? statistics.PgsOf(osd).Count() : 0;
            _mappedPgs += mapped;
            var list = statistics.CountStoredPgs(osd) switch
            {
                _ when mapped > 0 => _active,
                _ when areAllClean || !map.Exists(osd) => _safe,
                var stored when stored is null || !map.IsUp(osd) => _missingStats,

                // ceph-mgr reports no stored PGs for an OSD that is out, even while recovery reads from it.
                var stored when stored > 0 || pgs.Strays.Contains(osd) => _storingPgs,
                _ => _safe,
            };
            list.Add(osd);
        }
    }

    /// <summary>No conclusion is possible for any OSD.</summary>
    public bool HasUnknownPgs => _unknownPgs > 0;

    public int Code =>
        HasUnknownPgs ? -Errno.TryAgain
        : _active.Count > 0 || _storingPgs.Count > 0 ? -Errno.Busy
        : _missingStats.Count > 0 ? -Errno.TryAgain
        : 0;

    public string Text
    {
        get
        {
            if (HasUnknownPgs)
            {
                return $"{_unknownPgs} pgs have unknown state; cannot draw any conclusions";
            }

            var text = new StringBuilder();
            Append(_safe, " are safe to destroy without reducing data durability. ");
            Append(_active, $" have {_mappedPgs} pgs currently mapped to them. ");
            Append(_missingStats, " have no reported stats, and not all PGs are active+clean; we cannot draw any conclusions. ");
            Append(
                _storingPgs,
                " last reported they still store some PG data, and not all PGs are active+clean; "
                + "we cannot be sure they aren't still needed.");
            return text.ToString();

            void Append(List<int> osds, string what)
            {
                if (osds.Count > 0)
                {
                    text.Append("OSD(s) ").Append(OsdIds.Join(osds)).Append(what);
                }
            }
        }
    }

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        foreach (var (name, osds) in ((string, List<int>)[])
            [("safe_to_destroy", _safe), ("active", _active), ("missing_stats", _missingStats), ("stored_pgs", _storingPgs)])
        {
            json.WriteStartArray(name);
            foreach (var osd in osds)
            {
                json.WriteNumberValue(osd);
            }

            json.WriteEndArray();
        }

        json.WriteEndObject();
    }
}
