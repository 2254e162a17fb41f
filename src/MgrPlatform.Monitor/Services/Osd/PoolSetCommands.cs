using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Monitor.Services.Osd.Tiers;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Changes the settings of a pool: <c>osd pool set</c>.</summary>
internal sealed class PoolSetCommands(OsdMapWriter writer)
{
    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new PoolSetCommands(writer);
        return new CommandHandlers().Write("osd pool set", handlers.Set).Commands;
    }

    public static PgPool With(PgPool pool, int option, PoolOption? value)
    {
        var values = new SortedDictionary<int, PoolOption>(pool.Options.Values.ToDictionary());
        if (value is { } given)
        {
            values[option] = given;
        }
        else
        {
            values.Remove(option);
        }

        return pool with { Options = values.Count == 0 ? PoolOptions.None : new PoolOptions(values) };
    }

    private PendingOsdMap Pending => writer.Pending;

    private CommandOutcome Set(CommandCall call)
    {
        var (variable, value) = (call.Arguments.String("var"), call.Arguments.String("val"));
        var (id, pool) = Pending.Pool(call.Arguments.String("pool"));
        if (pool.TierOf < 0 && (TierSettings.Names.Contains(variable) || variable == "use_gmt_hitset"))
        {
            throw new CommandException(Errno.AccessDenied, $"{variable} can only be set for a pool that is a cache tier");
        }

        var changed = Changed(id, pool, variable, value, call.Arguments.Flag("yes_i_really_mean_it"));
        if (changed is null)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus("")); // The committed or pending map already has this value.
        }

        Pending.NewPools[id] = changed;
        return CommandOutcome.AfterCommit(
            CommandResult.FromStatus(value == "unset" ? $"unset pool {id} {variable}" : $"set pool {id} {variable} to {value}"));
    }

    private PgPool? Changed(long id, PgPool pool, string variable, string value, bool isConfirmed)
    {
        Refuse.If(
            LaterPoolSettings.Since(variable) > Pending.OsdRelease,
            Errno.Invalid,
            $"{variable} needs newer OSDs: upgrade them, then 'ceph osd require-osd-release {LaterPoolSettings.Since(variable).ToName()}'");
        if (PoolFlagSettings.Bits.ContainsKey(variable))
        {
            return PoolFlagSettings.Set(writer, id, variable, IsTrue(value), isConfirmed);
        }

        if (PoolOptionValues.Known.FirstOrDefault(option => option.Name == variable) is { Name: not null } option)
        {
            return With(pool, option.Number, PoolOptionValues.Read(option, value, pool, Pending.FindPool));
        }

        return variable switch
        {
            "size" => SetSize(id, pool, value, isConfirmed),
            "min_size" => SetMinSize(pool, value),
            "pg_num" => SetPgCount(id, pool, PoolOptionValues.ParseInteger(value), isConfirmed),
            "pg_num_actual" => SetActualPgCount(pool, PoolOptionValues.ParseInteger(value)),
            "pgp_num" => SetPgpCount(pool, PoolOptionValues.ParseInteger(value)),
            "pgp_num_actual" => SetActualPgpCount(pool, PoolOptionValues.ParseInteger(value)),
            "crush_rule" => SetRule(pool, value),
            "pg_autoscale_mode" => pool with { AutoscaleMode = AutoscaleMode(value) },
            "fast_read" => SetFastRead(pool, value),
            "use_gmt_hitset" => pool with { UseGmtHitSet = IsTrue(value) },
            _ when TierSettings.Names.Contains(variable) => TierSettings.Set(pool, variable, value),
            _ => throw new CommandException(Errno.Invalid, $"unrecognized variable '{variable}'"),
        };
    }

    private PgPool SetSize(long id, PgPool pool, string value, bool isConfirmed)
    {
        CheckSizeChange(pool, "size");
        if (pool.Type == PoolType.Erasure)
        {
            throw new CommandException(Errno.NotSupported, "can not change the size of an erasure-coded pool");
        }

        var size = PoolOptionValues.ParseInteger(value);
        if (size is < 1 or > 10)
        {
            throw new CommandException(Errno.Invalid, "pool size must be between 1 and 10");
        }

        if (size == 1 && !writer.Options.AllowPoolSizeOne)
        {
            throw new CommandException(
                Errno.PermissionDenied, "configuring pool size as 1 is disabled by default.");
        }

        if (size == 1 && !isConfirmed)
        {
            throw new CommandException(
                Errno.PermissionDenied,
                "WARNING: setting pool size 1 could lead to data loss without recovery. "
                + "If you are *ABSOLUTELY CERTAIN* that is what you want, pass the flag --yes-i-really-mean-it.");
        }

        if (Pending.Crush.Rules.ElementAtOrDefault(pool.CrushRule) is { } rule)
        {
            PoolCreation.CheckRuleSize(rule, pool.CrushRule, size);
        }

        if (size > pool.Size)
        {
            PgLimits.Check(Pending, writer.PendingCreations, Math.Max(pool.PgCount, pool.PgCountTarget), (int)size, id);
        }

        // Changing the size resets min_size to its default for the new size.
        var minSize = writer.Options.PoolDefaultMinSize > 0
            ? Math.Min(writer.Options.PoolDefaultMinSize, size)
            : size - (size / 2);
        return pool with { Size = (byte)size, MinSize = (byte)minSize };
    }

    // An erasure-coded pool's min_size must be at least k, because a PG with fewer shards cannot be read.
    private PgPool SetMinSize(PgPool pool, string value)
    {
        CheckSizeChange(pool, "min size");
        var size = PoolOptionValues.ParseInteger(value);
        var minimum = pool.Type == PoolType.Erasure ? DataChunks(pool) : 1;
        return size >= minimum && size <= pool.Size
            ? pool with { MinSize = (byte)size }
            : throw new CommandException(
                Errno.Invalid, $"pool min_size must be between {minimum} and size, which is set to {pool.Size}");
    }

    private int DataChunks(PgPool pool)
    {
        var profile = Pending.FindProfile(pool.ErasureCodeProfile) ?? throw new CommandException(
            Errno.NotFound,
            $"erasure code profile '{pool.ErasureCodeProfile}' does not exist, so the number of required shards is unknown");
        return ErasureCodeProfile.Read(profile).Code.DataChunks;
    }

    private static void CheckSizeChange(PgPool pool, string what)
    {
        if ((pool.Flags & PoolFlags.NoSizeChange) != 0)
        {
            throw new CommandException(
                Errno.PermissionDenied, $"pool {what} change is disabled; you must unset nosizechange flag for the pool first");
        }
    }

    // Sets only pg_num_target. The manager then changes pg_num step by step.
    private PgPool? SetPgCount(long id, PgPool pool, long wanted, bool isConfirmed)
    {
        CheckPgChange(pool, "pg_num");
        if (wanted == pool.PgCountTarget)
        {
            return null;
        }

        var count = PgCount(wanted);
        if (count > pool.PgCountTarget)
        {
            PgLimits.Check(Pending, writer.PendingCreations, count, pool.Size, id);
            Refuse.If(
                pool.CacheMode != 0 && !isConfirmed,
                Errno.PermissionDenied,
                "a cache may overfill after a split, until it is scrubbed; use --yes-i-really-mean-it to force");
        }

        var (min, max) = (
            PoolOptionValues.Number(pool, PoolOptionValues.PgCountMin), PoolOptionValues.Number(pool, PoolOptionValues.PgCountMax));
        if (min > 0 && count < min)
        {
            throw new CommandException(Errno.Invalid, $"specified pg_num {count} < pg_num_min {min}");
        }

        if (max > 0 && count > max)
        {
            throw new CommandException(Errno.Invalid, $"specified pg_num {count} > pg_num_max {max}");
        }

        return pool with
        {
            PgCountTarget = count,
            PgpCountTarget = count < pool.PgpCountTarget || pool.AutoscaleMode != PgAutoscaleMode.Off
                || pool.PgpCountTarget == pool.PgCountTarget
                ? count
                : pool.PgpCountTarget,
        };
    }

    private PgPool? SetActualPgCount(PgPool pool, long wanted)
    {
        if (wanted == pool.PgCount)
        {
            return null;
        }

        if ((pool.Flags & PoolFlags.Creating) != 0 && wanted <= writer.Options.MaxPoolPgCount)
        {
            throw new CommandException(Errno.Busy, "cannot adjust pg_num while initial PGs are being created");
        }

        CheckPgChange(pool, "pg_num");
        var count = PgCount(wanted);
        if (count > pool.PgCount)
        {
            // A split needs no creation orders, because the OSDs create the child PGs themselves. It also cancels a pending
            // merge.
            return pool with
            {
                PgCount = count,
                PgCountPending = count,
                LastForceOpResendPrenautilus = pool.PgCount != pool.PgCountPending ? Pending.Epoch : pool.LastForceOpResendPrenautilus,
                LastForceOpResendPreluminous = Pending.Epoch,
            };
        }

        if (count < pool.PgpCount)
        {
            throw new CommandException(Errno.Invalid, $"specified pg_num {count} < pgp_num {pool.PgpCount}");
        }

        // A merge only sets pg_num_pending. pg_num falls when the primary sends MOSDPGReadyToMerge for the source and target PGs.
        return count == pool.PgCount - 1
            ? pool with
            {
                PgCountPending = count,
                LastForceOpResendPrenautilus = Pending.Epoch,
                LastForceOpResendPreluminous = Pending.Epoch,
            }
            : throw new CommandException(
                Errno.Invalid,
                $"specified pg_num {count} < pg_num ({pool.PgCount}) - 1; only single pg decrease is currently supported");
    }

    private uint PgCount(long wanted)
    {
        var count = (uint)Math.Clamp(wanted, 0, uint.MaxValue);
        PoolCreation.CheckPgCount("pg_num", count, writer.Options.MaxPoolPgCount);
        return count;
    }

    private static PgPool SetPgpCount(PgPool pool, long count)
    {
        CheckPgChange(pool, "pgp_num");
        return pool with { PgpCountTarget = PgpCount(count, ("pg_num", pool.PgCountTarget)) };
    }

    private static PgPool SetActualPgpCount(PgPool pool, long count)
    {
        CheckPgChange(pool, "pgp_num");
        return pool with { PgpCount = PgpCount(count, ("pg_num", pool.PgCount), ("pg_num_pending", pool.PgCountPending)) };
    }

    private static uint PgpCount(long count, params ReadOnlySpan<(string Name, uint Value)> limits)
    {
        if (count <= 0)
        {
            throw new CommandException(Errno.Invalid, $"specified pgp_num must > 0, but you set to {count}");
        }

        foreach (var (name, value) in limits)
        {
            if (count > value)
            {
                throw new CommandException(Errno.Invalid, $"specified pgp_num {count} > {name} {value}");
            }
        }

        return (uint)count;
    }

    private static void CheckPgChange(PgPool pool, string what)
    {
        if ((pool.Flags & PoolFlags.NoPgChange) != 0)
        {
            throw new CommandException(
                Errno.PermissionDenied, $"pool {what} change is disabled; you must unset nopgchange flag for the pool first");
        }
    }

    private PgPool SetRule(PgPool pool, string name)
    {
        var id = Pending.Crush.FindRule(name) ?? throw new CommandException(Errno.NotFound, $"crush rule {name} does not exist");
        var rule = Pending.Crush.Rules[id]!;
        Refuse.If(rule.PoolType != pool.Type, Errno.Invalid, $"crush rule {name} type does not match pool");
        PoolCreation.CheckRuleSize(rule, id, pool.Size);
        return pool with { CrushRule = (byte)id };
    }

    private static PgAutoscaleMode AutoscaleMode(string value) =>
        PgAutoscaleModes.Find(value) ?? throw new CommandException(Errno.Invalid, $"specified invalid mode {value}");

    private static PgPool SetFastRead(PgPool pool, string value) => pool.Type == PoolType.Erasure
        ? pool with { FastRead = IsTrue(value) }
        : throw new CommandException(Errno.Invalid, "fast read is not supported in replication pool");

    private static bool IsTrue(string value) => value switch
    {
        "true" or "1" => true,
        "false" or "0" => false,
        _ => throw new CommandException(Errno.Invalid, "expecting value 'true', 'false', '0', or '1'"),
    };
}
