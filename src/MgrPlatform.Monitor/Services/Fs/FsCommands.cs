using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>The commands that show file systems and MDS daemons.</summary>
internal sealed class FsCommands(FsMapService service)
{
    public static IReadOnlyList<MonitorCommand> Of(FsMapService service)
    {
        var commands = new FsCommands(service);
        return new CommandHandlers()
            .Read("fs ls", commands.List)
            .Read("fs dump", commands.Dump)
            .Read("fs get", commands.Get)
            .Read("fs lsflags", commands.ListFlags)
            .Read("mds last-seen", commands.LastSeen)
            .Read("mds stat", commands.Stat)
            .Read("mds metadata", commands.Metadata)
            .Read("mds count-metadata", call => commands.Count(call, call.Arguments.String("property")))
            .Read("mds versions", call => commands.Count(call, "ceph_version"))
            .Read("mds compat show", commands.ShowCompat)
            .Read("fs compat show", commands.ShowFsCompat)
            .Read("fs feature ls", commands.ListFeatures)
            .Read("mds ok-to-stop", commands.OkToStop)
            .Commands;
    }

    private CommandResult List(CommandCall call)
    {
        var map = Map(call);
        if (!call.IsPlain)
        {
            return call.Json(json =>
            {
                json.WriteStartArray();
                foreach (var filesystem in map.Filesystems)
                {
                    Write(json, filesystem.MdsMap);
                }

                json.WriteEndArray();
            });
        }

        return CommandResult.Success(map.Filesystems.Count == 0
            ? "No filesystems enabled\n"
            : string.Concat(map.Filesystems.Select(filesystem =>
                $"name: {filesystem.MdsMap.FsName}, metadata pool: {PoolName(filesystem.MdsMap.MetadataPool)}, "
                + $"data pools: [{string.Concat(filesystem.MdsMap.DataPools.Select(pool => PoolName(pool) + " "))}]\n")));
    }

    private void Write(Utf8JsonWriter json, MdsMap map)
    {
        json.WriteStartObject();
        json.WriteString("name", map.FsName);
        json.WriteString("metadata_pool", PoolName(map.MetadataPool));
        json.WriteNumber("metadata_pool_id", map.MetadataPool);
        json.WriteStartArray("data_pool_ids");
        foreach (var pool in map.DataPools)
        {
            json.WriteNumberValue(pool);
        }

        json.WriteEndArray();
        json.WriteStartArray("data_pools");
        foreach (var pool in map.DataPools)
        {
            json.WriteStringValue(PoolName(pool));
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private string PoolName(long pool) => service.Osds.Map.Client.PoolNames.TryGetValue(pool, out var name) ? name : "";

    private CommandResult Dump(CommandCall call)
    {
        var map = service.Map;
        if (call.Arguments.FindInteger("epoch") is { } epoch && (ulong)epoch != map.Epoch)
        {
            map = service.FindMap((ulong)epoch) ?? throw new CommandException(Errno.NotFound, $"there is no fsmap of epoch {epoch}");
        }

        map = FsSubscriptions.VisibleTo(call.Session, map);
        var status = $"dumped fsmap epoch {map.Epoch}";
        return call.IsPlain
            ? CommandResult.Success(FsText.Dump(map), status)
            : call.Json(json => map.Dump(json, service.Context.Release), status);
    }

    private CommandResult Get(CommandCall call)
    {
        var filesystem = Find(call);
        return call.IsPlain
            ? CommandResult.Success(FsText.Filesystem(filesystem))
            : call.Json(json => filesystem.Dump(json, service.Context.Release));
    }

    private CommandResult ListFlags(CommandCall call)
    {
        var flags = Find(call).MdsMap.FlagStates();
        if (call.IsPlain)
        {
            return CommandResult.Success(string.Concat(flags.Where(static flag => flag.IsSet).Select(static flag => $" {flag.Name}")));
        }

        return call.Json(json =>
        {
            json.WriteStartObject();
            foreach (var (name, isSet) in flags)
            {
                json.WriteBoolean(name, isSet);
            }

            json.WriteEndObject();
        });
    }

    // An MDS was last seen at the creation time of the first map that lacks it.
    private CommandResult LastSeen(CommandCall call)
    {
        ReleaseRequirement.Check(service.Context.Version.Release, ReleaseTraits.FileSystemBirthTime, "'mds last-seen'");
        var name = call.Arguments.String("id");
        var now = service.Context.Now;
        var leftAt = now;
        for (var map = service.Map; map is not null && !leftAt.IsZero; map = service.FindMap(map.Epoch - 1))
        {
            if (PendingFsMap.All(FsSubscriptions.VisibleTo(call.Session, map)).FirstOrDefault(mds => mds.Name == name) is { } info)
            {
                var seconds = (long)(now.ToTimeSpan() - leftAt.ToTimeSpan()).TotalSeconds;
                return ShowLastSeen(call, info, map.Epoch, $"{Math.Max(0, seconds)}s");
            }

            leftAt = map.BirthTime;
        }

        return CommandResult.Failure(Errno.NotFound, $"mds.{name} is in none of the recent file system maps");
    }

    private static CommandResult ShowLastSeen(CommandCall call, MdsInfo info, uint epoch, string age) => call.IsPlain
        ? CommandResult.Success(age)
        : call.Json(json =>
        {
            json.WriteStartObject();
            json.WriteStartObject("info");
            info.DumpMembers(json);
            json.WriteEndObject();
            json.WriteString("last-seen", age);
            json.WriteNumber("epoch", epoch);
            json.WriteEndObject();
        });

    private CommandResult Stat(CommandCall call) => call.IsPlain
        ? CommandResult.Success(FsText.Stat(Map(call)) + "\n")
        : call.Json(json =>
        {
            json.WriteStartObject();
            json.WritePropertyName("fsmap");
            Map(call).Dump(json, service.Context.Release);
            json.WriteNumber("mdsmap_first_committed", service.FirstCommitted);
            json.WriteNumber("mdsmap_last_committed", service.LastCommitted);
            json.WriteEndObject();
        });

    private CommandResult Metadata(CommandCall call)
    {
        if (call.Arguments.Find("who") is { Length: > 0 } who)
        {
            var info = PendingFsMap.Resolve(Map(call), who) ?? throw new CommandException(Errno.Invalid, $"mds.{who} does not exist");
            return call.Json(json => WriteMetadata(json, info), prettyByDefault: true);
        }

        return call.Json(
            json =>
            {
                json.WriteStartArray();
                foreach (var info in PendingFsMap.All(Map(call)))
                {
                    WriteMetadata(json, info);
                }

                json.WriteEndArray();
            },
            prettyByDefault: true);
    }

    private void WriteMetadata(Utf8JsonWriter json, MdsInfo info)
    {
        json.WriteStartObject();
        json.WriteString("name", info.Name);
        foreach (var (key, value) in service.FindMetadata(info.Gid) ?? new OrderedDictionary<string, string>())
        {
            json.WriteString(key, value);
        }

        json.WriteEndObject();
    }

    private CommandResult Count(CommandCall call, string property)
    {
        var counts = new SortedDictionary<string, int>(StringComparer.Ordinal);
        foreach (var info in PendingFsMap.All(Map(call)))
        {
            var value = service.FindMetadata(info.Gid)?.GetValueOrDefault(property) ?? "unknown";
            counts[value] = counts.GetValueOrDefault(value) + 1;
        }

        return call.Json(
            json =>
            {
                json.WriteStartObject();
                foreach (var (value, count) in counts)
                {
                    json.WriteNumber(value, count);
                }

                json.WriteEndObject();
            },
            prettyByDefault: true);
    }

    private CommandResult ShowCompat(CommandCall call) => call.IsPlain
        ? CommandResult.Success(MdsCompat.Text(service.Map.Compat) + "\n")
        : call.Json(json => service.Map.Compat.Dump(json));

    private CommandResult ShowFsCompat(CommandCall call)
    {
        var compat = Find(call).MdsMap.Compat;
        return call.IsPlain ? CommandResult.Success(MdsCompat.Text(compat) + "\n") : call.Json(json => compat.Dump(json));
    }

    private CommandResult ListFeatures(CommandCall call)
    {
        var known = service.Context.Version.Release switch
        {
            >= Release.Tentacle => 24,
            >= Release.Reef => 22,
            _ => 19,
        };
        return call.IsPlain
            ? CommandResult.Success(
                string.Concat(Enumerable.Range(0, known).Select(static bit => $"{bit} {MdsMap.ClientFeatureName(bit)}\n")))
            : call.Json(json =>
            {
                json.WriteStartArray();
                for (var bit = 0; bit < known; bit++)
                {
                    json.WriteStartObject();
                    json.WriteNumber("index", bit);
                    json.WriteString("name", MdsMap.ClientFeatureName(bit));
                    json.WriteEndObject();
                }

                json.WriteEndArray();
            });
    }

    private CommandResult OkToStop(CommandCall call)
    {
        var map = service.Map; // In the caller's view, the MDS of a hidden file system would look safe to stop.
        if (map.Filesystems.Any(static filesystem => StandbyChoice.IsDegraded(filesystem.MdsMap)))
        {
            return CommandResult.Failure(Errno.Busy, "one or more filesystems is currently degraded");
        }

        var names = call.Arguments.Strings("ids");
        var stopping = names.Select(name => PendingFsMap.Resolve(map, name)?.Gid).OfType<ulong>().ToHashSet();
        bool CanTakeOver(MdsInfo info) => !stopping.Contains(info.Gid) && StandbyChoice.IsAvailable(info);
        var standbys = map.Standbys.Values.Count(CanTakeOver);
        var active = map.Filesystems.Select(static filesystem => filesystem.MdsMap).Sum(mds => mds.Up.Count(rank =>
            stopping.Contains(rank.Value) && !Followers(mds, rank.Key).Any(CanTakeOver)));
        return active == 0 || active <= standbys
            ? CommandResult.FromStatus("should be safe to stop " + string.Join(',', names.Select(static name => "mds." + name)))
            : CommandResult.Failure(Errno.Busy, "insufficient standby daemons to stop active gids");
    }

    private static IEnumerable<MdsInfo> Followers(MdsMap map, int rank) =>
        map.Daemons.Values.Where(info => info.Rank == rank && info.State == MdsState.StandbyReplay);

    private FsMap Map(CommandCall call) => FsSubscriptions.VisibleTo(call.Session, service.Map);

    private Filesystem Find(CommandCall call)
    {
        var name = call.Arguments.String("fs_name");
        return Map(call).Filesystems.FirstOrDefault(filesystem => filesystem.MdsMap.FsName == name)
            ?? throw new CommandException(Errno.NotFound, $"filesystem '{name}' not found");
    }
}
