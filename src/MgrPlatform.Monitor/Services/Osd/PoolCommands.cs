using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that create, rename and remove pools, and change their quotas, applications and snapshots.</summary>
internal sealed class PoolCommands(OsdMapWriter writer)
{
    private const int MaxApplicationNameLength = 128;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new PoolCommands(writer);
        return new CommandHandlers()
            .Write("osd pool create", handlers.Create)
            .Write("osd pool rm", handlers.Remove)
            .Write("osd pool delete", handlers.Remove)
            .Write("osd pool rename", handlers.Rename)
            .Write("osd pool set-quota", handlers.SetQuota)
            .Write("osd pool application enable", handlers.EnableApplication)
            .Write("osd pool application disable", handlers.DisableApplication)
            .Write("osd pool application set", handlers.SetApplication)
            .Write("osd pool application rm", handlers.RemoveApplication)
            .Write("osd pool mksnap", handlers.MakeSnap)
            .Write("osd pool rmsnap", handlers.RemoveSnap)
            .Write("osd pool force-remove-snap", call => writer.Snapshots.ForceRemove(call.Arguments))
            .Commands;
    }

    private PendingOsdMap Pending => writer.Pending;

    private CommandOutcome Create(CommandCall call)
    {
        var arguments = call.Arguments;
        var name = arguments.String("pool");
        var request = PoolCreation.CreateRequest.Read(arguments, writer.Options);
        if (Pending.FindPool(name) is { } existing)
        {
            if ((Pending.FindPool(existing)!.Type == PoolType.Erasure) != request.IsErasure)
            {
                var type = request.IsErasure ? "erasure" : "replicated";
                throw new CommandException(Errno.Invalid, $"pool '{name}' cannot change to type {type}; choose another name");
            }

            return CommandOutcome.Reply(CommandResult.FromStatus($"pool '{name}' already exists"));
        }

        if (Pending.Releases(name))
        {
            return CommandOutcome.Retry;
        }

        var id = PoolCreation.Create(Pending, writer.PendingCreations, request, writer.Options, writer.Context.Now);
        PoolFlagSettings.SetDefaults(writer, id);
        ApplyOptions(arguments, id);
        return CommandOutcome.AfterCommit($"pool '{name}' created");
    }

    private void ApplyOptions(CommandArguments arguments, long id)
    {
        foreach (var (key, option) in ((string, int)[])[("pg_num_min", 15), ("pg_num_max", 23), ("target_size_bytes", 16)])
        {
            if (arguments.FindInteger(key) is > 0 and var number)
            {
                Set(option, PoolOption.Of(number));
            }
        }

        if (arguments.FindReal("target_size_ratio") is > 0 and var ratio)
        {
            Set(17, PoolOption.Of(ratio));
        }

        if (arguments.Flag("bulk"))
        {
            Pending.NewPools[id] = Pending.NewPools[id] with { Flags = Pending.NewPools[id].Flags | PoolFlags.Bulk };
        }

        void Set(int option, PoolOption value) => Pending.NewPools[id] = PoolSetCommands.With(Pending.NewPools[id], option, value);
    }

    private CommandOutcome Remove(CommandCall call)
    {
        var name = call.Arguments.String("pool");
        if (Pending.FindPool(name) is not { } id)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"pool '{name}' does not exist"));
        }

        // Either confirmation flag is accepted, but the pool's name must always be given twice.
        if (call.Arguments.Find("pool2") != name
            || !(call.Arguments.Flag("yes_i_really_really_mean_it") || call.Arguments.Flag("yes_i_really_really_mean_it_not_faking")))
        {
            throw new CommandException(
                Errno.PermissionDenied,
                $"WARNING: this will *PERMANENTLY DESTROY* all data stored in pool {name}.  "
                + "If you are *ABSOLUTELY CERTAIN* that is what you want, "
                + "pass the pool name *twice*, followed by --yes-i-really-really-mean-it.");
        }

        return PoolDeletion.TryDelete(writer, id, mayFake: !call.Arguments.Flag("yes_i_really_really_mean_it_not_faking"))
            ? CommandOutcome.AfterCommit($"pool '{name}' removed")
            : CommandOutcome.Retry;
    }

    private CommandOutcome Rename(CommandCall call)
    {
        var (from, to) = (call.Arguments.String("srcpool"), call.Arguments.String("destpool"));
        var (source, target) = (Pending.FindPool(from), Pending.FindPool(to));
        if (source is null)
        {
            return target is null
                ? throw OsdArguments.NoSuchPool(from)
                : CommandOutcome.Reply(
                    CommandResult.FromStatus($"pool '{from}' does not exist; pool '{to}' does -- assuming successful rename"));
        }

        if (target is not null)
        {
            throw new CommandException(Errno.Exists, $"pool '{to}' already exists");
        }

        if (Pending.Releases(to))
        {
            return CommandOutcome.Retry;
        }

        PoolCreation.CheckName(to);
        Pending.NewPoolNames[source.Value] = to;
        return CommandOutcome.AfterCommit($"pool '{from}' renamed to '{to}'");
    }

    private CommandOutcome SetQuota(CommandCall call)
    {
        var name = call.Arguments.String("pool");
        var (id, pool) = Pending.Pool(name);
        var field = call.Arguments.String("field");
        var isBytes = field == "max_bytes";
        var value = OsdArguments.Size(call.Arguments.String("val"), binary: isBytes);
        pool = isBytes ? pool with { QuotaMaxBytes = (ulong)value } : pool with { QuotaMaxObjects = (ulong)value };

        // Incomplete statistics never clear the flag by themselves, but an operator must be able to resume writes during an outage.
        if (writer.Digest() is not null && writer.ContentsOf(id) is { IsComplete: false } contents
            && PoolFullness.QuotaReached(pool, contents.Stats) is null)
        {
            pool = PoolFullness.WithQuotaReached(pool, isReached: false);
        }

        Pending.NewPools[id] = pool;
        return CommandOutcome.AfterCommit($"set-quota {field} = {value} for pool {name}");
    }

    private CommandOutcome EnableApplication(CommandCall call)
    {
        var (poolName, application) = (call.Arguments.String("pool"), call.Arguments.String("app"));
        var (id, pool) = Pending.Pool(poolName);
        if (pool.TierOf >= 0)
        {
            throw new CommandException(Errno.Invalid, "application must be enabled on base tier");
        }

        Refuse.If(application.Length == 0, Errno.Invalid, "application name must be provided");
        if (!pool.Applications.ContainsKey(application))
        {
            Refuse.If(
                application.Length > MaxApplicationNameLength,
                Errno.Invalid,
                $"application name '{application}' too long; max length {MaxApplicationNameLength}");
            if (pool.Applications.Count > 0 && !call.Arguments.Flag("yes_i_really_mean_it"))
            {
                throw new CommandException(
                    Errno.PermissionDenied,
                    $"Are you SURE? Pool '{poolName}' already has an enabled application; pass --yes-i-really-mean-it to proceed anyway");
            }

            Pending.NewPools[id] = With(pool, application, []);
        }

        return CommandOutcome.AfterCommit($"enabled application '{application}' on pool '{poolName}'");
    }

    private CommandOutcome DisableApplication(CommandCall call)
    {
        var (poolName, application) = (call.Arguments.String("pool"), call.Arguments.String("app"));
        var (id, pool) = Pending.Pool(poolName);
        if (!call.Arguments.Flag("yes_i_really_mean_it"))
        {
            throw new CommandException(
                Errno.PermissionDenied,
                "Are you SURE? Disabling an application within a pool might result in loss of application functionality; "
                + "pass --yes-i-really-mean-it to proceed anyway");
        }

        if (!pool.Applications.ContainsKey(application))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"application '{application}' is not enabled on pool '{poolName}'"));
        }

        Pending.NewPools[id] = With(pool, application, null);
        return CommandOutcome.AfterCommit($"disable application '{application}' on pool '{poolName}'");
    }

    private CommandOutcome SetApplication(CommandCall call)
    {
        var (poolName, application) = (call.Arguments.String("pool"), call.Arguments.String("app"));
        var (key, value) = (call.Arguments.String("key"), call.Arguments.String("value"));
        var (id, pool) = Pending.Pool(poolName);
        if (!pool.Applications.TryGetValue(application, out var metadata))
        {
            throw new CommandException(Errno.NotFound, $"application '{application}' is not enabled on pool '{poolName}'");
        }

        Refuse.If(key.Length == 0, Errno.Invalid, "key must be provided");
        Pending.NewPools[id] = With(pool, application, Patched(metadata, key, value));
        return CommandOutcome.AfterCommit($"set application '{application}' key '{key}' to '{value}' on pool '{poolName}'");
    }

    private CommandOutcome RemoveApplication(CommandCall call)
    {
        var (poolName, application) = (call.Arguments.String("pool"), call.Arguments.String("app"));
        var key = call.Arguments.String("key");
        var (id, pool) = Pending.Pool(poolName);
        if (!pool.Applications.TryGetValue(application, out var metadata))
        {
            throw new CommandException(Errno.NotFound, $"application '{application}' is not enabled on pool '{poolName}'");
        }

        if (!metadata.ContainsKey(key))
        {
            return CommandOutcome.Reply(
                CommandResult.FromStatus($"application '{application}' on pool '{poolName}' does not have key '{key}'"));
        }

        Pending.NewPools[id] = With(pool, application, Patched(metadata, key, null));
        return CommandOutcome.AfterCommit($"removed application '{application}' key '{key}' on pool '{poolName}'");
    }

    private CommandOutcome MakeSnap(CommandCall call)
    {
        var (poolName, snap) = (call.Arguments.String("pool"), call.Arguments.String("snap"));
        var (id, pool) = Pending.Pool(poolName);
        writer.Snapshots.CheckNotUsedByFilesystem(id);
        if (pool.Snaps.Values.Any(known => known.Name == snap))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"pool {poolName} snap {snap} already exists"));
        }

        if ((pool.Flags & PoolFlags.SelfManagedSnaps) != 0)
        {
            throw new CommandException(Errno.Invalid, $"pool {poolName} is in unmanaged snaps mode");
        }

        Pending.NewPools[id] = PoolSnapshots.Add(pool, snap, Pending.Epoch, writer.Context.Now);
        return CommandOutcome.AfterCommit($"created pool {poolName} snap {snap}");
    }

    private CommandOutcome RemoveSnap(CommandCall call)
    {
        var (poolName, snap) = (call.Arguments.String("pool"), call.Arguments.String("snap"));
        var (id, pool) = Pending.Pool(poolName);
        if (!pool.Snaps.Values.Any(known => known.Name == snap))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"pool {poolName} snap {snap} does not exist"));
        }

        PoolSnapshots.Remove(Pending, id, pool, snap);
        return CommandOutcome.AfterCommit($"removed pool {poolName} snap {snap}");
    }

    private static PgPool With(PgPool pool, string application, OrderedDictionary<string, string>? metadata)
    {
        var applications = new SortedDictionary<string, OrderedDictionary<string, string>>(
            pool.Applications.ToDictionary(), Utf8Order.Instance);
        if (metadata is null)
        {
            applications.Remove(application);
        }
        else
        {
            applications[application] = metadata;
        }

        return pool with { Applications = applications };
    }

    private static OrderedDictionary<string, string> Patched(IReadOnlyDictionary<string, string> metadata, string key, string? value)
    {
        var sorted = new SortedDictionary<string, string>(metadata.ToDictionary(), Utf8Order.Instance);
        if (value is null)
        {
            sorted.Remove(key);
        }
        else
        {
            sorted[key] = value;
        }

        return new OrderedDictionary<string, string>(sorted);
    }
}
