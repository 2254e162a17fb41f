using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Manager.Commands;

/// <summary><c>ceph osd reweight-by-…</c> and their dry runs.</summary>
internal static class ReweightCommands
{
    private const int NotInDomain = 33; // EDOM

    public static BuiltInReply Run(CommandCall call, BuiltInContext context)
    {
        var map = context.Map;
        SortedSet<long>? pools = null;
        foreach (var name in call.Arguments.Strings("pools"))
        {
            if (PoolNames.Find(map.OsdMap, name) is not { } pool)
            {
                return BuiltInReply.Refuse(Errno.NotFound, $"pool '{name}' does not exist");
            }

            (pools ??= []).Add(pool);
        }

        var options = new ReweightOptions(context.Config);
        var maxChange = call.Arguments.FindReal("max_change") ?? options.MaxChange;
        if (maxChange <= 0)
        {
            return BuiltInReply.Refuse(Errno.Invalid, $"max_change {Numbers.SixDigits(maxChange)} must be positive");
        }

        var maxOsds = call.Arguments.FindInteger("max_osds") ?? options.MaxOsds;
        if (maxOsds <= 0)
        {
            return BuiltInReply.Refuse(Errno.Invalid, $"max_osds {maxOsds} must be positive");
        }

        var overload = call.Arguments.FindInteger("oload") ?? 120;
        if (overload <= 100)
        {
            return BuiltInReply.Refuse(
                Errno.Invalid,
                "You must give a percentage higher than 100. The reweighting threshold will be calculated as <average-utilization> times "
                + "<input-percentage>. For example, an argument of 200 would reweight OSDs which are twice as utilized as the average "
                + "OSD.\n"
                + "FAILED reweight-by-pg");
        }

        var reweight = new Reweight(map, options)
        {
            Overload = (int)Math.Min(overload, int.MaxValue),
            MaxChange = maxChange,
            MaxOsds = (int)Math.Min(maxOsds, int.MaxValue),
            ByPgs = call.Prefix.EndsWith("by-pg", StringComparison.Ordinal),
            NeverRaises = call.Arguments.Flag("no_increasing"),
            Pools = pools,
        };
        return reweight.TryRun(out var refusal)
            ? Reply(call, context, reweight, pools)
            : BuiltInReply.Refuse(NotInDomain, refusal + "FAILED reweight-by-pg");
    }

    private static BuiltInReply Reply(CommandCall call, BuiltInContext context, Reweight reweight, SortedSet<long>? pools)
    {
        var changes = reweight.Changes;
        var report = Report(call, context, reweight, pools);
        if (changes.Count == 0 || call.Prefix.StartsWith("osd test-", StringComparison.Ordinal))
        {
            // Ceph returns the number of changes as the return code, although its CLI never shows it.
            return BuiltInReply.Coded(changes.Count, report, "no change");
        }

        var weights = string.Join(
            ',', changes.OrderBy(static change => change.Osd).Select(static change => $"'{change.Osd}':'{change.New}'"));
        var command = CommandCall.Json(
            json =>
            {
                json.WriteStartObject();
                json.WriteString("prefix", "osd reweightn");
                json.WriteString("weights", $"{{{weights}}}");
                json.WriteEndObject();
            },
            isPretty: false);
        return BuiltInReply.FromMonitors(Encoding.UTF8.GetString(command.Span), report);
    }

    /// <summary>Which weights change and how many PGs move.</summary>
    private static ReadOnlyMemory<byte> Report(CommandCall call, BuiltInContext context, Reweight reweight, SortedSet<long>? pools)
    {
        var before = context.Map.OsdMap;
        var next = before.Client.OsdWeights.ToArray();
        foreach (var (osd, _, weight, _) in reweight.Changes)
        {
            next[osd] = weight;
        }

        var mapping = new MappingChange(before, before with { Client = before.Client with { OsdWeights = next } }, pools);
        if (!call.WantsJson)
        {
            return Encoding.UTF8.GetBytes($"{mapping.Text()}\n{reweight.Text()}");
        }

        return call.Json(json =>
        {
            json.WriteStartObject();
            reweight.WriteMembers(json);
            mapping.Write(json);
            json.WriteEndObject();
        });
    }
}
