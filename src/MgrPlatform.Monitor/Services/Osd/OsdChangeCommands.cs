using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that change cluster-wide settings of the OSD map (flags, ratios, releases) and temporary mappings.</summary>
internal sealed class OsdChangeCommands(OsdMapWriter writer)
{
    private const string Unset = "unset";

    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new OsdChangeCommands(writer);
        var commands = new CommandHandlers()
            .Write("osd set", call => handlers.SetFlag(call.Arguments.String("key"), true))
            .Write("osd unset", call => handlers.SetFlag(call.Arguments.String("key"), false))
            .Write("osd pause", _ => handlers.SetFlag("pause", true))
            .Write("osd unpause", _ => handlers.SetFlag("pause", false))
            .Write("osd set-full-ratio", call => handlers.SetRatio(call, "set-full-ratio", static (map, ratio) => map.NewFullRatio = ratio))
            .Write(
                "osd set-nearfull-ratio",
                call => handlers.SetRatio(call, "set-nearfull-ratio", static (map, ratio) => map.NewNearFullRatio = ratio))
            .Write(
                "osd set-backfillfull-ratio",
                call => handlers.SetRatio(call, "set-backfillfull-ratio", static (map, ratio) => map.NewBackfillFullRatio = ratio))
            .Write("osd setmaxosd", handlers.SetMaxOsd)
            .Write("osd require-osd-release", call => OsdReleases.Require(writer, call))
            .Write("osd set-require-min-compat-client", handlers.RequireMinCompatClient)
            .Write("osd pg-temp", handlers.PgTemp)
            .Write("osd primary-temp", call => handlers.PrimaryTemp(call, call.Arguments.Osd()))
            .Write("osd rm-primary-temp", call => handlers.PrimaryTemp(call, -1))
            .Commands;
        return [.. commands, .. BlocklistCommands.Of(writer), .. UpmapCommands.Of(writer), .. PgRepairCommands.Of(writer)];
    }

    private PendingOsdMap Pending => writer.Pending;

    private CommandOutcome SetFlag(string key, bool isSet)
    {
        var flag = key switch
        {
            "pause" => OsdMapFlags.PauseReads | OsdMapFlags.PauseWrites,
            "noup" => OsdMapFlags.NoUp,
            "nodown" => OsdMapFlags.NoDown,
            "noout" => OsdMapFlags.NoOut,
            "noin" => OsdMapFlags.NoIn,
            "nobackfill" => OsdMapFlags.NoBackfill,
            "norebalance" => OsdMapFlags.NoRebalance,
            "norecover" => OsdMapFlags.NoRecover,
            "noscrub" => OsdMapFlags.NoScrub,
            "nodeep-scrub" => OsdMapFlags.NoDeepScrub,
            "notieragent" => OsdMapFlags.NoTierAgent,
            "nosnaptrim" => OsdMapFlags.NoSnapTrim,
            "noautoscale" => OsdMapFlags.NoAutoscale,
            "pglog_hardlimit" when isSet => OsdMapFlags.PgLogHardLimit,
            _ => throw new CommandException(Errno.Invalid, $"unrecognized flag '{key}'"),
        };
        var names = key == "pause" ? "pauserd,pausewr" : key;
        Pending.NewFlags = isSet ? Pending.Flags | flag : Pending.Flags & ~flag;
        return CommandOutcome.AfterCommit($"{names} is {(isSet ? "set" : Unset)}");
    }

    private CommandOutcome SetRatio(CommandCall call, string subcommand, Action<PendingOsdMap, float> set)
    {
        var ratio = call.Arguments.Real("ratio");
        if (ratio is < 0 or > 1)
        {
            throw new CommandException(
                Errno.Invalid, $"ratio {NumberFormat.Number(ratio)} must be in the range [0..1], for example 0.85 for 85%");
        }

        set(Pending, (float)ratio);
        return CommandOutcome.AfterCommit($"osd {subcommand} {NumberFormat.Number(ratio)}");
    }

    private CommandOutcome SetMaxOsd(CommandCall call)
    {
        var count = call.Arguments.Integer("newmax");
        var limit = writer.Context.Config.Get(MonitorKeys.MaxOsds);
        if (count < 0 || count > limit)
        {
            throw new CommandException(34, $"'newmax' must be greater than 0 and less than or equal to {limit} (adjust mon_max_osd)");
        }

        for (var osd = (int)count; osd < Pending.MaxOsd; osd++)
        {
            if (Pending.Exists(osd))
            {
                throw new CommandException(
                    Errno.Busy, $"cannot shrink max_osd to {count} because osd.{osd} (and possibly others) still in use");
            }

            if (Pending.Changes(osd))
            {
                // An incremental cannot change an OSD at or above its own max_osd, so commit that change first.
                return CommandOutcome.Retry;
            }
        }

        Pending.NewMaxOsd = (int)count;
        return CommandOutcome.AfterCommit($"set new max_osd = {count}");
    }

    private CommandOutcome RequireMinCompatClient(CommandCall call)
    {
        var name = call.Arguments.String("version");
        var release = OsdReleases.Find(name) ?? throw new CommandException(Errno.Invalid, $"version {name} is not recognized");
        var needed = Pending.Preview().MinimumClient();
        if (needed > release)
        {
            throw new CommandException(
                Errno.PermissionDenied,
                $"osdmap current utilizes features that require {ReleaseNames.ToName(needed)}; "
                + $"cannot set require_min_compat_client below that to {name}");
        }

        // Older clients ignore pg_upmap_primary, so they would send requests to the wrong primary and hang. This check is
        // incomplete: it sees only this monitor's sessions, and 17.2 clients have the same features as 18.2 clients.
        var old = writer.Context.Sessions.Count(session => session.Type == EntityType.Client
            && session.GlobalId != call.Session.GlobalId && !session.Features.HasFlag(Features.ServerQuincy));
        Refuse.If(
            release >= Release.Reef && old > 0 && !call.Arguments.Flag("yes_i_really_mean_it"),
            Errno.PermissionDenied,
            $"{old} connected client(s) are kernel clients or older than {name}; see 'ceph features', or pass --yes-i-really-mean-it");
        Pending.NewRequireMinCompatClient = release;
        return CommandOutcome.AfterCommit($"set require_min_compat_client to {name}");
    }

    private CommandOutcome PgTemp(CommandCall call)
    {
        var pg = Pending.Pg(call.Arguments);
        var osds = call.Arguments.Strings("id").Select(OsdArguments.Id).ToArray();
        RequireOsds(osds);
        var pool = Pending.FindPool(pg.Pool)!;
        if (osds.Length > 0 && (osds.Length < pool.MinSize || osds.Length > pool.Size))
        {
            throw new CommandException(
                Errno.Invalid,
                osds.Length < pool.MinSize
                    ? $"num of osds ({osds.Length}) < pool min size ({pool.MinSize})"
                    : $"num of osds ({osds.Length}) > pool size ({pool.Size})");
        }

        // In a pool with allow_ec_optimizations, OSDs abort on a pg_temp that does not list every shard.
        Refuse.If(
            pool.NonPrimaryShards != 0 && osds.Length > 0 && osds.Length < pool.Size,
            Errno.Invalid,
            $"a pool with allow_ec_optimizations needs an OSD for each of its {pool.Size} shards");
        Pending.NewPgTemp[pg] = osds; // As in Ceph, the arguments are in the stored order, not by shard.
        return CommandOutcome.AfterCommit($"set {pg} pg_temp mapping to [{string.Join(',', osds)}]");
    }

    private CommandOutcome PrimaryTemp(CommandCall call, int osd)
    {
        var pg = Pending.Pg(call.Arguments);
        if (osd != -1)
        {
            RequireOsds([osd]);
        }

        Pending.NewPrimaryTemp[pg] = osd;
        return CommandOutcome.AfterCommit($"set {pg} primary_temp mapping to {osd}");
    }

    private void RequireOsds(IReadOnlyList<int> osds)
    {
        foreach (var osd in osds)
        {
            if (!Pending.Exists(osd))
            {
                throw OsdArguments.NoSuchOsd(osd);
            }
        }
    }
}
