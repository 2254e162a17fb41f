using System.Text;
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
        var report = new StopCheck(context.Map, context.Map.OsdMap).ReportLargestSafeSet(osds, max);
        byte[] output = [.. call.Json(report.Write).Span, (byte)'\n'];
        return BuiltInReply.Coded(report.Reply.Code, output, report.Reply.Text);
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

        var verdict = new DestroyCheck(context.Map, context.Map.OsdMap, osds);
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

        var verdict = new DestroyCheck(context.Map, context.Map.OsdMap, [osd]);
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
}
