using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that list pools, and show their quotas and applications.</summary>
internal sealed class PoolShowCommands(OsdMapService service)
{
    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service)
    {
        var handlers = new PoolShowCommands(service);
        return new CommandHandlers()
            .Read("osd pool ls", handlers.List)
            .Read("osd pool get-quota", handlers.GetQuota)
            .Read("osd pool application get", handlers.GetApplication)
            .Commands;
    }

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
