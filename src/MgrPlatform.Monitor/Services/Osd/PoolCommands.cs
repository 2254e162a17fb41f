using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that create, rename, remove and list pools, and manage their quotas, applications and snapshots.</summary>
internal sealed class PoolCommands(OsdMapService service)
{
    private const int MaxApplicationNameLength = 128;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service)
    {
        var handlers = new PoolCommands(service);
        return new CommandHandlers()
            .Read("osd pool ls", handlers.List)
            .Read("osd pool get-quota", handlers.GetQuota)
            .Read("osd pool application get", handlers.GetApplication)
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
            .Write("osd pool force-remove-snap", call => service.Snapshots.ForceRemove(call.Arguments))
            .Commands;
    }

    private PendingOsdMap Pending => service.Pending;

    private CommandResult List(CommandCall call)
    {
        var map = service.Map;
        var detail = call.Arguments.Find("detail") == "detail";
        if (!call.IsPlain)
        {
            return call.Json(json =>
            {
                json.WriteStartArray();
                foreach (var (id, name) in map.Client.PoolNames)
                {
                    if (detail)
                    {
                        map.Client.Pools[id].Dump(json, id, name, service.Context.Release, "pool_id");
                    }
                    else
                    {
                        json.WriteStringValue(name);
                    }
                }

                json.WriteEndArray();
            });
        }

        if (!detail)
        {
            return CommandResult.Success(string.Concat(map.Client.PoolNames.Values.Select(static name => name + "\n")));
        }

        var text = new StringBuilder();
        foreach (var id in map.Client.Pools.Keys)
        {
            text.Append(PoolLine.Of(map, id)).Append('\n');
            foreach (var line in PoolLine.Snapshots(map.Client.Pools[id]))
            {
                text.Append(line).Append('\n');
            }
        }

        return CommandResult.Success(text.Append('\n').ToString());
    }

    private CommandOutcome Create(CommandCall call)
    {
        var arguments = call.Arguments;
        var name = arguments.String("pool");
        var request = PoolCreation.CreateRequest.Read(arguments, service.Options);
        if (Pending.FindPool(name) is { } existing)
        {
            if ((Pending.FindPool(existing)!.Type == PoolType.Erasure) != request.IsErasure)
            {
                var type = request.IsErasure ? "erasure" : "replicated";
                throw new CommandException(Errno.Invalid, $"pool '{name}' cannot change to type {type}; choose another name");
            }

            var status = CommandResult.FromStatus($"pool '{name}' already exists");
            return service.Map.Client.Pools.ContainsKey(existing) ? CommandOutcome.Reply(status) : CommandOutcome.AfterCommit(status);
        }

        var id = PoolCreation.Create(Pending, service.PendingCreations, request, service.Options, service.Context.Now);
        PoolFlagSettings.SetDefaults(service, id);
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

        CheckRemovable(name, id);
        if (!service.Map.Client.Pools.ContainsKey(id))
        {
            return CommandOutcome.Retry; // The pool exists only in the pending map. It must be committed before it can be deleted.
        }

        if (!call.Arguments.Flag("yes_i_really_really_mean_it_not_faking") && FakePoolDeletion.TryRename(service, id))
        {
            return CommandOutcome.AfterCommit($"pool '{name}' removed");
        }

        Pending.NewPools.Remove(id);
        Pending.NewPoolNames.Remove(id);
        service.PendingCreations.Forget(id);
        Pending.OldPools.Add(id);
        return CommandOutcome.AfterCommit($"pool '{name}' removed");
    }

    private void CheckRemovable(string name, long id)
    {
        var pool = Pending.FindPool(id)!;
        if (service.IsUsedByFilesystem(id))
        {
            throw new CommandException(Errno.Busy, $"pool '{name}' is in use by CephFS");
        }

        if (pool.TierOf >= 0 || pool.Tiers.Count > 0)
        {
            var names = Pending.PoolNames();
            throw new CommandException(Errno.Busy, pool.TierOf >= 0
                ? $"pool '{name}' is a tier of '{names.GetValueOrDefault(pool.TierOf)}'"
                : $"pool '{name}' has tiers {string.Join(' ', pool.Tiers.Select(tier => names.GetValueOrDefault((long)tier)))}");
        }

        if (!service.AllowsPoolDelete)
        {
            throw new CommandException(
                Errno.PermissionDenied,
                "pool deletion is disabled; you must first set the mon_allow_pool_delete config option to true "
                + "before you can destroy a pool");
        }

        if ((pool.Flags & PoolFlags.NoDelete) != 0)
        {
            throw new CommandException(
                Errno.PermissionDenied, $"pool deletion is disabled; you must unset nodelete flag for the pool first");
        }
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
        Pending.NewPools[id] = isBytes ? pool with { QuotaMaxBytes = (ulong)value } : pool with { QuotaMaxObjects = (ulong)value };
        return CommandOutcome.AfterCommit($"set-quota {field} = {value} for pool {name}");
    }

    private CommandResult GetQuota(CommandCall call)
    {
        var name = call.Arguments.String("pool");
        var (id, pool) = service.Map.Pool(name);
        var sum = service.Digest()?.Pools.GetValueOrDefault((int)id)?.Stats;
        var (objects, bytes) = (sum?[ObjectStat.Objects] ?? 0, sum?[ObjectStat.Bytes] ?? 0);
        if (call.IsPlain)
        {
            var maxObjects = pool.QuotaMaxObjects == 0
                ? "N/A"
                : $"{Sizes.Count(pool.QuotaMaxObjects)} objects  (current num objects: {objects} objects)";
            var maxBytes = pool.QuotaMaxBytes == 0 ? "N/A" : $"{Sizes.Bytes(pool.QuotaMaxBytes)}  (current num bytes: {bytes} bytes)";
            return CommandResult.Success($"quotas for pool '{name}':\n  max objects: {maxObjects}\n  max bytes  : {maxBytes}\n");
        }

        return call.Json(json =>
        {
            json.WriteStartObject();
            json.WriteString("pool_name", name);
            json.WriteNumber("pool_id", id);
            json.WriteNumber("quota_max_objects", pool.QuotaMaxObjects);
            json.WriteNumber("current_num_objects", objects);
            json.WriteNumber("quota_max_bytes", pool.QuotaMaxBytes);
            json.WriteNumber("current_num_bytes", bytes);
            json.WriteEndObject();
        });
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

    private CommandResult GetApplication(CommandCall call)
    {
        if (call.Arguments.Find("pool") is not { } poolName)
        {
            return call.Json(
                json =>
                {
                    json.WriteStartObject();
                    foreach (var (id, name) in service.Map.Client.PoolNames)
                    {
                        Write(json, name, service.Map.Client.Pools[id]);
                    }

                    json.WriteEndObject();
                },
                prettyByDefault: true);
        }

        var (_, pool) = service.Map.Pool(poolName);
        if (call.Arguments.Find("app") is not { } application)
        {
            return call.Json(json => Write(json, null, pool), prettyByDefault: true);
        }

        if (!pool.Applications.TryGetValue(application, out var metadata))
        {
            throw new CommandException(Errno.NotFound, $"pool '{poolName}' has no application '{application}'");
        }

        if (call.Arguments.Find("key") is not { } key)
        {
            return call.Json(json => WriteTexts(json, null, metadata), prettyByDefault: true);
        }

        return metadata.TryGetValue(key, out var value)
            ? CommandResult.Success(value + "\n")
            : throw new CommandException(Errno.NotFound, $"application '{application}' on pool '{poolName}' does not have key '{key}'");
    }

    private CommandOutcome MakeSnap(CommandCall call)
    {
        var (poolName, snap) = (call.Arguments.String("pool"), call.Arguments.String("snap"));
        var (id, pool) = Pending.Pool(poolName);
        service.Snapshots.CheckNotUsedByFilesystem(id);
        if (pool.Snaps.Values.Any(known => known.Name == snap))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"pool {poolName} snap {snap} already exists"));
        }

        if ((pool.Flags & PoolFlags.SelfManagedSnaps) != 0)
        {
            throw new CommandException(Errno.Invalid, $"pool {poolName} is in unmanaged snaps mode");
        }

        Pending.NewPools[id] = PoolSnapshots.Add(pool, snap, Pending.Epoch, service.Context.Now);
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

    private static void Write(Utf8JsonWriter json, string? name, PgPool pool)
    {
        if (name is null)
        {
            json.WriteStartObject();
        }
        else
        {
            json.WriteStartObject(name);
        }

        foreach (var (application, metadata) in pool.Applications)
        {
            WriteTexts(json, application, metadata);
        }

        json.WriteEndObject();
    }

    private static void WriteTexts(Utf8JsonWriter json, string? name, IReadOnlyDictionary<string, string> texts)
    {
        if (name is null)
        {
            json.WriteStartObject();
        }
        else
        {
            json.WriteStartObject(name);
        }

        foreach (var (key, value) in texts)
        {
            json.WriteString(key, value);
        }

        json.WriteEndObject();
    }
}
