using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Placement.Safety;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Manager.Commands;

/// <summary>
/// <c>osd ok-to-upgrade</c>: finds the OSDs of a bucket that do not run a version yet and can stop together without making data
/// unavailable.
/// </summary>
internal static partial class UpgradeCheck
{
    public static BuiltInReply Reply(CommandCall call, BuiltInContext context)
    {
        var (bucket, wanted) = (call.Arguments.Find("crush_bucket") ?? "", call.Arguments.Find("ceph_version") ?? "");
        var max = call.Arguments.FindInteger("max") ?? 0;
        if (max < 0 || !ShortVersion().IsMatch(wanted))
        {
            return BuiltInReply.Refuse(
                Errno.Invalid,
                "the version must have the form of 'ceph_version_short' in 'ceph osd metadata', and 'max' must be 0 (all) or more");
        }

        var osds = OsdsOf(bucket, context.Map);
        string? VersionOf(int osd) => context.FindDaemon(new("osd", $"{osd}"))?.Metadata.GetValueOrDefault("ceph_version_short");
        var unknown = osds.FindAll(osd => VersionOf(osd) is null);
        var done = osds.FindAll(osd => VersionOf(osd) == wanted);
        var chosen = unknown.Count > 0 ? [] : Choose([.. osds.Except(done)], max == 0 ? long.MaxValue : max, context.Map);
        var report = call.Json(json =>
        {
            json.WriteStartObject();
            json.WriteBoolean("ok_to_upgrade", chosen.Count > 0);
            json.WriteBoolean("all_osds_upgraded", done.Count == osds.Count);
            json.WriteNumbers("osds_in_crush_bucket", osds);
            json.WriteNumbers("osds_ok_to_upgrade", chosen);
            json.WriteNumbers("osds_upgraded", done);
            json.WriteNumbers("bad_no_version", unknown);
            json.WriteEndObject();
        });
        var (errno, status) = chosen.Count > 0 ? (0, "")
            : done.Count == osds.Count ? (0, $"all {osds.Count} osd(s) are running the new Ceph version({wanted})")
            : unknown.Count > 0 ? (Errno.TryAgain, $"{unknown.Count} osds have unknown version; cannot draw any conclusions")
            : (Errno.Busy, $"unsafe to upgrade OSD(s) at this time: no OSD in '{bucket}' can stop; see 'ceph osd ok-to-stop'");
        return BuiltInReply.Coded(-errno, (byte[])[.. report.Span, (byte)'\n'], status);
    }

    /// <summary>OSDs with the fewest PGs come first, because they conflict least with each other.</summary>
    private static List<int> OsdsOf(string bucket, PgMapSnapshot map)
    {
        var tree = CrushIndex.Of(map.OsdMap.Client.Crush);
        var id = tree.Find(bucket) ?? throw new CommandException(Errno.NotFound, $"\"{bucket}\" does not exist");
        if (id < 0 && tree.TypeOf(id) is not ("rack" or "chassis" or "host") and var type)
        {
            throw new CommandException(Errno.Invalid, $"\"{bucket}\" is a {type}; specify a rack, chassis, host or OSD");
        }

        int PgsOf(int osd) => map.PgsByOsd.TryGetValue(osd, out var count) ? count.Acting + count.UpNotActing : 0;
        List<int> osds = [.. tree.DevicesBelow(id).OrderBy(osd => (PgsOf(osd), osd))];
        return osds.Count > 0 ? osds : throw new CommandException(Errno.NotFound, $"no osds found in crush bucket: \"{bucket}\"");
    }

    private static List<int> Choose(List<int> candidates, long max, PgMapSnapshot map)
    {
        var check = new StopCheck(map, map.OsdMap);
        HashSet<int> safe = [];
        return candidates.FindAll(osd => safe.Count < max && check.TryAdd(safe, osd));
    }

    [GeneratedRegex(@"\A\d+\.\d+\.\d+(-[\w.+-]+)?\z")]
    private static partial Regex ShortVersion();
}
