using System.Globalization;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Commands that show the OSD map.</summary>
internal sealed class OsdCommands(OsdMapService service)
{
    private (CrushMap? Map, ReadOnlyMemory<byte> Bytes) _encodedCrush;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service)
    {
        var handlers = new OsdCommands(service);
        return new CommandHandlers()
            .Read("osd stat", handlers.Stat)
            .Read("osd dump", handlers.Dump)
            .Read("osd info", handlers.Info)
            .Read("osd tree", call => handlers.Tree(call, null))
            .Read("osd tree-from", call => handlers.Tree(call, call.Arguments.String("bucket")))
            .Read("osd ls", handlers.List)
            .Read("osd ls-tree", handlers.ListTree)
            .Read("osd getmap", handlers.GetMap)
            .Read("osd getcrushmap", handlers.GetCrush)
            .Read("osd getmaxosd", handlers.GetMaxOsd)
            .Read("osd find", handlers.Find)
            .Read("osd map", handlers.MapObject)
            .Read("pg map", handlers.MapPg)
            .Read("osd lspools", handlers.ListPools)
            .Read("osd blocklist ls", handlers.Blocklist)
            .Read("osd blacklist ls", handlers.Blocklist)
            .Read("osd get-require-min-compat-client", call => call.IsPlain
                ? CommandResult.Success(ReleaseNames.ToName(service.Map.Daemons.RequireMinCompatClient) + "\n")
                : call.Json(json =>
                {
                    json.WriteStartObject();
                    json.WriteString(
                        "require_min_compat_client", ReleaseNames.ToName(service.Map.Daemons.RequireMinCompatClient));
                    json.WriteEndObject();
                }))
            .SlowRead("osd utilization", call =>
            {
                var mapper = service.Mapper;
                return () => OsdUtilization.Reply(call, mapper.OsdMap, mapper);
            })
            .Commands;
    }

    /// <summary>Returns the map of the command's <c>epoch</c> argument, by default the newest.</summary>
    private OsdMap MapOf(CommandCall call)
    {
        if (call.Arguments.FindInteger("epoch") is not { } epoch || (ulong)epoch == service.Map.Epoch || epoch == 0)
        {
            return service.Map;
        }

        return service.FindMap((ulong)epoch) ?? throw new CommandException(Errno.NotFound, $"there is no map for epoch {epoch}");
    }

    private CommandResult Stat(CommandCall call)
    {
        var summary = new OsdSummary(service.Map, service.Context.Now);
        return call.IsPlain
            ? CommandResult.Success(summary.ToLine(withEpoch: true) + "\n")
            : call.Json(json => summary.Write(json));
    }

    private CommandResult Dump(CommandCall call)
    {
        var map = MapOf(call);
        return call.IsPlain
            ? new CommandResult(0, OsdMapText.Of(map), "")
            : call.Json(json => map.Dump(json, service.Context.Release));
    }

    private CommandResult Info(CommandCall call)
    {
        IReadOnlyList<int> osds = call.Arguments.Has("id") ? [call.Arguments.Osd()] : [.. Existing()];
        if (osds is [var osd])
        {
            Refuse.If(!service.Map.Exists(osd), Errno.Invalid, $"osd.{osd} does not exist");
        }

        return call.IsPlain
            ? new CommandResult(0, OsdMapText.Of(service.Map, osds), "")
            : call.Json(json => WriteOsds(json, osds, isList: !call.Arguments.Has("id")));
    }

    private void WriteOsds(Utf8JsonWriter json, IReadOnlyList<int> osds, bool isList)
    {
        if (isList)
        {
            json.WriteStartArray();
        }

        foreach (var osd in osds)
        {
            service.Map.DumpOsd(json, osd);
        }

        if (isList)
        {
            json.WriteEndArray();
        }
    }

    private CommandResult Tree(CommandCall call, string? from)
    {
        var map = MapOf(call);
        if (from is not null && map.Client.Crush?.FindItem(from) is null)
        {
            throw new CommandException(Errno.NotFound, $"bucket '{from}' does not exist");
        }

        Refuse.If(from is not null && map.Client.Crush?.FindItem(from) >= 0, Errno.Invalid, $"\"{from}\" is not a bucket");
        var states = call.Arguments.Strings("states");
        Refuse.If(states.Contains("in") && states.Contains("out"), Errno.Invalid, "cannot specify both 'in' and 'out'");
        Refuse.If(states.Except(["in", "out"]).Count() > 1, Errno.Invalid, "can specify only one of 'up', 'down' and 'destroyed'");
        var tree = new OsdTree(map, states, from);
        return call.IsPlain ? CommandResult.Success(tree.ToText()) : call.Json(json => tree.Write(json));
    }

    private CommandResult List(CommandCall call) => Ids(call, Existing(MapOf(call)));

    private CommandResult ListTree(CommandCall call)
    {
        var map = MapOf(call);
        var name = call.Arguments.String("name");
        var item = map.Client.Crush?.FindItem(name) ?? throw new CommandException(Errno.NotFound, $"\"{name}\" does not exist");
        return Ids(call, map.Client.Crush!.DevicesBelow(item).Where(map.Exists).Order());
    }

    private static CommandResult Ids(CommandCall call, IEnumerable<int> ids) => call.IsPlain
        ? CommandResult.Success(string.Concat(ids.Select(static id => $"{id}\n")))
        : call.Json(
            json =>
            {
                json.WriteStartArray();
                foreach (var id in ids)
                {
                    json.WriteNumberValue(id);
                }

                json.WriteEndArray();
            });

    private CommandResult GetMap(CommandCall call)
    {
        // Return the stored bytes. The output is a file for osdmaptool, so the features of the requesting client do not matter.
        var epoch = MapOf(call).Epoch;
        return new CommandResult(0, service.ReadFull(epoch), $"got osdmap epoch {epoch}");
    }

    private CommandResult GetCrush(CommandCall call)
    {
        var map = MapOf(call);
        return new CommandResult(
            0,
            map.Client.Crush is { } crush ? Encode(crush) : default,
            map.Client.CrushVersion.ToString(CultureInfo.InvariantCulture));
    }

    private ReadOnlyMemory<byte> Encode(CrushMap crush)
    {
        if (!ReferenceEquals(_encodedCrush.Map, crush))
        {
            _encodedCrush = (crush, WireWriter.Encode(crush));
        }

        return _encodedCrush.Bytes;
    }

    private CommandResult GetMaxOsd(CommandCall call)
    {
        var map = service.Map;
        return call.IsPlain
            ? CommandResult.Success($"max_osd = {map.Client.MaxOsd} in epoch {map.Epoch}\n")
            : call.Json(json =>
            {
                json.WriteStartObject();
                json.WriteNumber("epoch", map.Epoch);
                json.WriteNumber("max_osd", map.Client.MaxOsd);
                json.WriteEndObject();
            });
    }

    private CommandResult Find(CommandCall call)
    {
        var osd = call.Arguments.Osd();
        Require(osd);
        var map = service.Map;
        return call.Json(
            json =>
            {
                json.WriteStartObject();
                json.WriteNumber("osd", osd);
                json.WriteAddresses("addrs", map.Client.ClientAddresses[osd]);
                json.WriteString("osd_fsid", map.Daemons.Uuids[osd]);
                if (service.FindMetadata(osd) is { } metadata)
                {
                    foreach (var key in (string[])["hostname", "pod_name", "pod_namespace", "container_name", "container_hostname"])
                    {
                        if (metadata.TryGetValue(key, out var value))
                        {
                            json.WriteString(key == "hostname" ? "host" : key, value);
                        }
                    }
                }

                json.WriteStartObject("crush_location");
                foreach (var (type, name) in map.Client.Crush?.LocationOf(osd) ?? [])
                {
                    json.WriteString(type, name);
                }

                json.WriteEndObject();
                json.WriteEndObject();
            },
            prettyByDefault: true);
    }

    private CommandResult MapObject(CommandCall call)
    {
        var (poolName, name) = (call.Arguments.String("pool"), call.Arguments.String("object"));
        var (id, pool) = service.Map.Pool(poolName);
        var space = call.Arguments.String("nspace", "");
        var hash = ObjectHash.Of(space, name);
        var pg = PgMapper.PgOf(id, pool, hash);
        var placement = service.Mapper.Map(pg);
        if (call.IsPlain)
        {
            var shown = space.Length > 0 ? $"{space}/{name}" : name;
            return CommandResult.Success(
                $"osdmap e{service.Map.Epoch} pool '{poolName}' ({id}) object '{shown}' -> pg {id}.{hash:x} ({pg}) -> "
                + $"up ([{Join(placement.Up)}], p{placement.UpPrimary}) acting ([{Join(placement.Acting)}], p{placement.ActingPrimary})\n");
        }

        return call.Json(json =>
        {
            json.WriteStartObject();
            json.WriteNumber("epoch", service.Map.Epoch);
            json.WriteString("pool", poolName);
            json.WriteNumber("pool_id", id);
            json.WriteString("objname", space.Length > 0 ? $"{space}/{name}" : name);
            json.WriteString("raw_pgid", $"{id}.{hash:x}");
            json.WriteString("pgid", pg.ToString());
            WriteOsds(json, "up", placement.Up);
            json.WriteNumber("up_primary", placement.UpPrimary);
            WriteOsds(json, "acting", placement.Acting);
            json.WriteNumber("acting_primary", placement.ActingPrimary);
            json.WriteEndObject();
        });
    }

    private CommandResult MapPg(CommandCall call)
    {
        var pg = call.Arguments.Pg();
        if (!service.Map.Client.Pools.TryGetValue(pg.Pool, out var pool))
        {
            throw new CommandException(Errno.NotFound, $"pg '{pg}' does not exist");
        }

        var mapped = PgMapper.PgOf(pg.Pool, pool, pg.Seed);
        var placement = service.Mapper.Map(mapped);
        return call.IsPlain
            ? CommandResult.Success(
                $"osdmap e{service.Map.Epoch} pg {pg} ({mapped}) -> up [{Join(placement.Up)}] acting [{Join(placement.Acting)}]\n")
            : call.Json(json =>
            {
                json.WriteStartObject();
                json.WriteNumber("epoch", service.Map.Epoch);
                json.WriteString("raw_pgid", pg.ToString());
                json.WriteString("pgid", mapped.ToString());
                WriteOsds(json, "up", placement.Up);
                WriteOsds(json, "acting", placement.Acting);
                json.WriteEndObject();
            });
    }

    private CommandResult ListPools(CommandCall call)
    {
        var names = service.Map.Client.PoolNames;
        return call.IsPlain
            ? CommandResult.Success(string.Concat(names.Select(static pair => $"{pair.Key} {pair.Value}\n")))
            : call.Json(
                json =>
                {
                    json.WriteStartArray();
                    foreach (var (id, name) in names)
                    {
                        json.WriteStartObject();
                        json.WriteNumber("poolnum", id);
                        json.WriteString("poolname", name);
                        json.WriteEndObject();
                    }

                    json.WriteEndArray();
                });
    }

    private CommandResult Blocklist(CommandCall call)
    {
        var entries = service.Map.Daemons.Blocklist.Concat(service.Map.Daemons.RangeBlocklist)
            .Select(entry => (entry.Key, service.BlocklistExtensions.ExpiryOf(entry.Key, entry.Value)))
            .ToList();
        var status = $"listed {entries.Count} entries";
        if (call.IsPlain)
        {
            var text = new StringBuilder();
            foreach (var (address, until) in entries)
            {
                text.Append(CultureInfo.InvariantCulture, $"{address} {until}\n");
            }

            return CommandResult.Success(text.ToString(), status);
        }

        return call.Json(
            json =>
            {
                json.WriteStartArray();
                foreach (var (address, until) in entries)
                {
                    json.WriteStartObject();
                    json.WriteString(address.Type == EntityAddressType.Cidr ? "range" : "addr", address.ToAddressAndNonce());
                    json.WriteString("until", until.ToString());
                    json.WriteEndObject();
                }

                json.WriteEndArray();
            },
            status);
    }

    private IEnumerable<int> Existing(OsdMap? map = null)
    {
        map ??= service.Map;
        return Enumerable.Range(0, map.Client.MaxOsd).Where(map.Exists);
    }

    private void Require(int osd)
    {
        if (!service.Map.Exists(osd))
        {
            throw OsdArguments.NoSuchOsd(osd);
        }
    }

    private static string Join(IReadOnlyList<int> osds) => string.Join(',', osds);

    private static void WriteOsds(Utf8JsonWriter json, string name, IReadOnlyList<int> osds)
    {
        json.WriteStartArray(name);
        foreach (var osd in osds)
        {
            json.WriteNumberValue(osd);
        }

        json.WriteEndArray();
    }
}
