using System.Buffers;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Documents;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Manager.Commands;

/// <summary>The read-only <c>ceph pg …</c> commands.</summary>
internal static class PgCommands
{
    private const string NotReady = "Warning: due to ceph-mgr restart, some PG states may not be up to date\n";

    private const PgState AllStates = (PgState)ulong.MaxValue;

    // The state names that fit 32 bits are the ones that Ceph offers.
    private const PgState OfferedStates = (PgState)uint.MaxValue;

    public static BuiltInReply Stat(CommandCall call, BuiltInContext context) =>
        call.WantsJson
            ? Json(call, context, 0, "", json =>
            {
                json.WriteStartObject("pg_summary");
                WriteBrief(json, context.Map);
                json.WriteEndObject();
            })
            : Plain(context, BriefLine(context.Map) + "\n");

    public static BuiltInReply GetMap(CommandCall call, BuiltInContext context)
    {
        var map = context.Map;
        var encoded = map.EncodeImage(ReplyOutput.Allocate);
        return BuiltInReply.Coded(0, encoded, $"{Warning(context)}got pgmap version {map.Version}");
    }

    public static BuiltInReply Dump(CommandCall call, BuiltInContext context)
    {
        var parts = new SortedSet<string>(
            call.Prefix switch
            {
                "pg dump_json" => ["all"],
                "pg dump_pools_json" => ["pools"],
                _ => call.Arguments.Strings("dumpcontents") is { Length: > 0 } asked ? asked : ["all"],
            },
            StringComparer.Ordinal);
        var status = $"dumped {string.Join(',', parts)}";
        return call.WantsJson
            ? Json(call, context, 0, status, json => WriteParts(json, context, parts))
            : Plain(context, output => DumpText(output, context.Map, parts, context.Release), status);
    }

    public static BuiltInReply List(CommandCall call, BuiltInContext context)
    {
        var map = context.Map;
        var pool = call.Arguments.FindInteger("pool") ?? -1;
        if (call.Prefix == "pg ls-by-pool")
        {
            var name = call.Arguments.Find("poolstr") ?? "";
            pool = PoolNames.Find(map.OsdMap, name) ?? -1;
            if (pool < 0)
            {
                return Fail(call, context, Errno.NotFound, $"pool {name} does not exist");
            }
        }

        if (pool >= 0 && !map.OsdMap.Client.Pools.ContainsKey(pool))
        {
            return Fail(call, context, Errno.NotFound, $"pool {pool} does not exist");
        }

        int? osd = call.Arguments.Find("osd") is { } text
            ? OsdIds.Parse(text, out var complaint) ?? throw new CommandException(Errno.Invalid, complaint)
            : null;
        if (osd is { } wanted && !map.OsdMap.IsUp(wanted))
        {
            return Fail(call, context, Errno.TryAgain, $"osd {wanted} is not up");
        }

        if (StatesOf(call, out var unknown) is not { } states)
        {
            return Fail(
                call, context, Errno.Invalid, $"'{unknown}' is not a valid pg state, available choices: {OfferedStates.ToName()}");
        }

        var groups = Select(map, pool, osd, byPrimary: call.Prefix == "pg ls-by-primary", states).WithStats(map);
        if (call.WantsJson)
        {
            return Json(call, context, 0, "", json =>
            {
                if (groups.Any())
                {
                    PgDump.WritePgs(json, "pg_stats", groups, context.Release);
                }
            });
        }

        return groups.Any() ? Plain(context, output => PgTables.List(output, groups, context.Now, context.Release)) : Plain(context, "");
    }

    public static BuiltInReply DumpStuck(CommandCall call, BuiltInContext context)
    {
        var kinds = call.Arguments.Strings("stuckops") is { Length: > 0 } asked ? asked : ["unclean"];
        if (kinds.FirstOrDefault(kind => !StuckPgs.IsKnown(kind)) is { } unknown)
        {
            return Plain(context, $"Unknown type: {unknown}\n", "failed");
        }

        var threshold = call.Arguments.FindInteger("threshold") is { } seconds
            ? TimeSpan.FromSeconds(seconds)
            : context.Config.GetOrDefault(ManagerKeys.StuckThreshold);
        var groups = StuckPgs.Of(context.Map, kinds, context.Now, threshold);
        if (call.WantsJson)
        {
            return Json(call, context, 0, "ok", json => PgDump.WritePgs(json, "stuck_pg_stats", groups, context.Release));
        }

        var rows = groups.Select(static pg => KeyValuePair.Create(pg.Key, pg.Value.Info)).ToList();
        return rows.Count == 0 ? Plain(context, "", "ok") : Plain(context, output => PgTables.PgsBrief(output, rows), "ok");
    }

    public static BuiltInReply Debug(CommandCall call, BuiltInContext context)
    {
        var stat = call.Arguments.Find("debugop") switch
        {
            null or "unfound_objects_exist" => ObjectStat.ObjectsUnfound,
            "degraded_pgs_exist" => ObjectStat.ObjectsDegraded,
            var other => throw new CommandException(Errno.Invalid, $"'{other}' is not a valid debugop"),
        };
        var reply = context.Map.Sum.Stats[stat] > 0 ? "TRUE" : "FALSE";

        // Ceph prints the word even where JSON was asked for, and then the JSON.
        return call.WantsJson
            ? BuiltInReply.Coded(0, $"{reply}\n{{\"pg_ready\":{(context.Map.IsReady ? "true" : "false")}}}", Warning(context))
            : Plain(context, reply + "\n");
    }

    internal static BuiltInReply Json(
        CommandCall call, BuiltInContext context, int code, string status, Action<Utf8JsonWriter> writeMembers) =>
        BuiltInReply.Coded(
            code,
            call.Json(json =>
            {
                json.WriteStartObject();
                json.WriteBoolean("pg_ready", context.Map.IsReady);
                writeMembers(json);
                json.WriteEndObject();
            }),
            Warning(context) + status);

    internal static BuiltInReply Plain(BuiltInContext context, string text, string status = "") =>
        BuiltInReply.Text(text, Warning(context) + status);

    internal static BuiltInReply Plain(BuiltInContext context, Action<IBufferWriter<byte>> write, string status = "") =>
        BuiltInReply.Text(write, Warning(context) + status);

    private static BuiltInReply Fail(CommandCall call, BuiltInContext context, int errno, string status) =>
        call.WantsJson
            ? Json(call, context, -errno, status, static _ => { })
            : BuiltInReply.Refuse(errno, Warning(context) + status);

    private static string Warning(BuiltInContext context) => context.Map.IsReady ? "" : NotReady;

    /// <param name="pool">Negative for all pools.</param>
    private static IEnumerable<PgId> Select(PgMapSnapshot map, long pool, int? osd, bool byPrimary, PgState states)
    {
        return osd is { } wanted
            ? map.PgsOf(wanted).Where(id => IsPool(id.Pool) && IsOnOsd(map.FindInfo(id)!, wanted))
            : PgSearch.InState(map.Pools.Where(other => IsPool(other.Id)), IsState);

        bool IsPool(long id) => pool < 0 || id == pool;

        bool IsState(PgState state) => states == AllStates || (state & states) != 0 || (states == 0 && state == 0);

        bool IsOnOsd(PgInfo pg, int id) => IsState(pg.State) && (byPrimary ? pg.ActingPrimary == id : pg.Acting.Contains(id));
    }

    private static PgState? StatesOf(CommandCall call, out string unknown)
    {
        unknown = "";
        var words = call.Arguments.Strings("states");
        if (words.Length == 0 || words.Contains("all"))
        {
            return AllStates;
        }

        var states = PgState.Unknown;
        foreach (var word in words.Reverse())
        {
            if (!PgStateNames.TryParse(word, out var state))
            {
                unknown = word;
                return null;
            }

            states |= state;
        }

        return states;
    }

    private static void WriteParts(Utf8JsonWriter json, BuiltInContext context, SortedSet<string> parts)
    {
        var map = context.Map;
        if (parts.Overlaps(["all", "summary", "sum"]))
        {
            json.WriteStartObject("pg_map");
            if (parts.Contains("all"))
            {
                PgDump.WriteAll(json, map, context.Release, withPings: true);
            }
            else
            {
                PgDump.WriteBasics(json, map, context.Release);
            }

            json.WriteEndObject();
            return;
        }

        if (parts.Contains("pools"))
        {
            PgDump.WritePools(json, map);
        }

        if (parts.Contains("osds"))
        {
            PgDump.WriteOsds(json, map, context.Release, withPings: true);
        }

        if (parts.Contains("pgs"))
        {
            PgDump.WritePgs(json, map, context.Release);
        }
        else if (parts.Contains("pgs_brief"))
        {
            PgDump.WritePgsBrief(json, map);
        }

        if (parts.Contains("delta"))
        {
            json.WriteStartObject("delta");
            PgDump.WriteDelta(json, map);
            json.WriteEndObject();
        }
    }

    private static void DumpText(IBufferWriter<byte> output, PgMapSnapshot map, SortedSet<string> parts, Release release)
    {
        if (parts.Contains("all"))
        {
            PgTables.Basics(output, map);
            PgTables.Pgs(output, map, release);
            PgTables.Pools(output, map, withHeadings: false);
            PgTables.Sum(output, map, withHeadings: false);
            PgTables.Osds(output, map);
        }
        else if (parts.Overlaps(["summary", "sum"]))
        {
            PgTables.Basics(output, map);
            PgTables.Sum(output, map, withHeadings: true);
            PgTables.OsdSum(output, map);
        }
        else
        {
            DumpTables(output, map, parts, release);
        }

        if (parts.Overlaps(["all", "summary", "sum", "pgs", "pools"]))
        {
            output.WriteText(PgTables.OmapNote);
        }
    }

    private static void DumpTables(IBufferWriter<byte> output, PgMapSnapshot map, SortedSet<string> parts, Release release)
    {
        if (parts.Contains("pgs_brief"))
        {
            PgTables.PgsBrief(output, map.PgInfos);
        }

        if (parts.Contains("pgs"))
        {
            PgTables.Pgs(output, map, release);
        }

        if (parts.Contains("pools"))
        {
            PgTables.Pools(output, map, withHeadings: !parts.Contains("pgs"));
        }

        if (parts.Contains("osds"))
        {
            PgTables.Osds(output, map);
        }
    }

    /// <summary>A one-line summary of the PG map.</summary>
    internal static string BriefLine(PgMapSnapshot map)
    {
        var statfs = map.OsdSum.Statfs;
        var states = string.Join(", ", map.PgsByState.Select(static pair => $"{pair.Value} {pair.Key.ToName()}"));
        var traffic = new PgTraffic(map.Delta, map.DeltaDuration);
        var parts = new List<string>
        {
            $"{map.PgCount} pgs: {states}",
            $"{Sizes.Bytes(map.Sum.Stats[ObjectStat.Bytes])} data, {Sizes.Bytes(statfs.Used)} used, "
                + $"{Sizes.Bytes(statfs.Available)} / {Sizes.Bytes(statfs.Total)} avail",
        };
        if (traffic.ClientTextInBrief() is { Length: > 0 } clients)
        {
            parts.Add(clients);
        }

        parts.AddRange(PgTraffic.ShareTexts(map.Sum.Stats));
        if (traffic.RecoveryText() is { Length: > 0 } recovery)
        {
            parts.Add($"{recovery} recovering");
        }

        return string.Join("; ", parts);
    }

    private static void WriteBrief(Utf8JsonWriter json, PgMapSnapshot map)
    {
        PgStatusSummary.WriteStates(json, "num_pg_by_state", map.PgsByState, stateKey: "name", countKey: "num");
        var statfs = map.OsdSum.Statfs;
        var traffic = new PgTraffic(map.Delta, map.DeltaDuration);
        json.WriteNumber("num_pgs", map.PgCount);
        json.WriteNumber("num_bytes", map.Sum.Stats[ObjectStat.Bytes]);
        json.WriteNumber("total_bytes", statfs.Total);
        json.WriteNumber("total_avail_bytes", statfs.Available);
        json.WriteNumber("total_used_bytes", statfs.Used);
        json.WriteNumber("total_used_raw_bytes", statfs.UsedRaw);
        traffic.WriteClientsInBrief(json);
        PgTraffic.WriteShares(json, map.Sum.Stats);
        traffic.WriteRecovery(json);
    }
}
