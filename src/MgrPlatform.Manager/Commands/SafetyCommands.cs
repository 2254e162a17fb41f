using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Placement;
using MgrPlatform.Placement.Safety;

namespace MgrPlatform.Manager.Commands;

/// <summary>Checks whether OSDs are safe to stop or destroy, and forwards their removal to the monitors.</summary>
internal static class SafetyCommands
{
    // Without a map, no OSD seems to exist or to have PGs.
    private static BuiltInReply NoMapYet => BuiltInReply.Refuse(Errno.TryAgain, "the manager has no PG map yet; try again");

    public static BuiltInReply OkToStop(CommandCall call, BuiltInContext context)
    {
        if (context.Map == PgMapSnapshot.Empty)
        {
            return NoMapYet;
        }

        if (OsdIds.ParseList(call.Arguments.Strings("ids"), context.Map.OsdMap, out var complaint) is not { } osds)
        {
            return BuiltInReply.Refuse(Errno.Invalid, complaint);
        }

        if (osds.Count == 0)
        {
            return BuiltInReply.Refuse(Errno.Invalid, "must specify one or more OSDs");
        }

        var max = (int)Math.Clamp(call.Arguments.FindInteger("max") ?? 1, osds.Count, int.MaxValue);
        var report = new StopCheck(context.Map).ReportLargestSafeSet(osds, max);
        byte[] output = [.. call.Json(report.Write).Span, (byte)'\n'];
        if (report.UnknownCount > 0)
        {
            return BuiltInReply.Coded(
                -Errno.TryAgain, output, $"{report.UnknownCount} pgs have unknown state; cannot draw any conclusions");
        }

        return report.IsSafe
            ? BuiltInReply.Coded(0, output, "")
            : BuiltInReply.Coded(
                -Errno.Busy, output, $"unsafe to stop osd(s) at this time ({report.BadCount} PGs are or would become offline)");
    }

    public static BuiltInReply SafeToDestroy(CommandCall call, BuiltInContext context)
    {
        if (context.Map == PgMapSnapshot.Empty)
        {
            return NoMapYet;
        }

        if (OsdIds.ParseList(call.Arguments.Strings("ids"), context.Map.OsdMap, out var complaint) is not { } osds)
        {
            return BuiltInReply.Refuse(Errno.Invalid, complaint);
        }

        if (osds.Count == 0)
        {
            return BuiltInReply.Refuse(Errno.Invalid, "must specify one or more OSDs");
        }

        var verdict = Judge(context.Map, osds);
        if (verdict.HasUnknownPgs)
        {
            return BuiltInReply.Refuse(-verdict.Code, verdict.Text);
        }

        if (call.WantsJson)
        {
            return BuiltInReply.Coded(0, call.Json(verdict.Write), "");
        }

        return verdict.Code == 0
            ? BuiltInReply.Text("", $"OSD(s) {OsdIds.Join(osds)} are safe to destroy without reducing data durability.")
            : BuiltInReply.Refuse(-verdict.Code, verdict.Text);
    }

    /// <summary>
    /// Forwards <c>osd destroy</c> or <c>osd purge</c> to the monitors. An unsafe removal is refused unless it is forced.
    /// </summary>
    public static BuiltInReply Remove(CommandCall call, BuiltInContext context)
    {
        if (context.Map == PgMapSnapshot.Empty)
        {
            return NoMapYet;
        }

        if (call.Arguments.Find("id") is not { } text)
        {
            return BuiltInReply.Refuse(Errno.Invalid, "must specify OSD id");
        }

        if (OsdIds.Parse(text, out var complaint) is not { } osd)
        {
            return BuiltInReply.Refuse(Errno.Invalid, complaint);
        }

        var verdict = Judge(context.Map, [osd]);
        if (verdict.Code != 0 && !call.Arguments.Flag("force") && !call.Arguments.Flag("yes_i_really_mean_it"))
        {
            return BuiltInReply.Refuse(
                -verdict.Code,
                verdict.Text + "\nYou can proceed by passing --force, but be warned that this will likely mean real, permanent data loss.");
        }

        return BuiltInReply.FromMonitors(Encoding.UTF8.GetString(CommandCall.Json(
            json =>
            {
                json.WriteStartObject();
                json.WriteString("prefix", $"{call.Prefix}-actual");
                json.WriteNumber("id", osd);
                json.WriteBoolean("yes_i_really_mean_it", true);
                json.WriteEndObject();
            },
            isPretty: false).Span));
    }

    private static Verdict Judge(PgMapSnapshot map, SortedSet<int> osds)
    {
        var verdict = new Verdict();
        if (map.UnknownPgCount > 0)
        {
            verdict.Unknown = map.UnknownPgCount;
            return verdict;
        }

        var clean = map.PgsByState.Where(static pair => pair.Key.IsKnownClean()).Sum(static pair => pair.Value);
        foreach (var osd in osds)
        {
            var count = map.PgsByOsd.TryGetValue(osd, out var found) ? found : default;
            if (map.OsdMap.Exists(osd) && (count.Acting > 0 || count.UpNotActing > 0))
            {
                verdict.Active.Add(osd);
                verdict.AffectedPgs += count.Acting + count.UpNotActing;
            }
            else if (map.OsdMap.Exists(osd) && clean < map.PgCount && (!map.Osds.ContainsKey(osd) || !map.OsdMap.IsUp(osd)))
            {
                verdict.MissingStats.Add(osd);
            }
            else if (map.OsdMap.Exists(osd) && clean < map.PgCount && map.PgsOnOutOsds.GetValueOrDefault(osd, map.Osds[osd].PgCount) > 0)
            {
                verdict.StoredPgs.Add(osd);
            }
            else
            {
                verdict.Safe.Add(osd);
            }
        }

        return verdict;
    }

    private sealed class Verdict
    {
        public int Unknown { get; set; }

        public List<int> Safe { get; } = [];

        public List<int> Active { get; } = [];

        public List<int> MissingStats { get; } = [];

        public List<int> StoredPgs { get; } = [];

        public int AffectedPgs { get; set; }

        /// <summary>No conclusion is possible for any OSD.</summary>
        public bool HasUnknownPgs => Unknown > 0;

        public int Code =>
            HasUnknownPgs ? -Errno.TryAgain
            : Active.Count > 0 || StoredPgs.Count > 0 ? -Errno.Busy
            : MissingStats.Count > 0 ? -Errno.TryAgain
            : 0;

        public string Text
        {
            get
            {
                if (HasUnknownPgs)
                {
                    return $"{Unknown} pgs have unknown state; cannot draw any conclusions";
                }

                var text = new StringBuilder();
                Append(Safe, " are safe to destroy without reducing data durability. ");
                Append(Active, $" have {AffectedPgs} pgs currently mapped to them. ");
                Append(MissingStats, " have no reported stats, and not all PGs are active+clean; we cannot draw any conclusions. ");
                Append(
                    StoredPgs,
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
                [("safe_to_destroy", Safe), ("active", Active), ("missing_stats", MissingStats), ("stored_pgs", StoredPgs)])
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
}
