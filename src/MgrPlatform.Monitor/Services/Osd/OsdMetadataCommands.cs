using System.Collections.ObjectModel;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary><c>osd metadata</c> and the commands that count its values.</summary>
internal static class OsdMetadataCommands
{
    private static readonly IReadOnlyDictionary<string, string> NeverBooted = ReadOnlyDictionary<string, string>.Empty;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service) => new CommandHandlers()
        .SlowRead("osd metadata", call => IsForOne(call) ? ShowOne(service, call) : ShowAll(service, call), isQuick: IsForOne)
        .SlowRead("osd count-metadata", call => Count(service, call, call.Arguments.String("property")))
        .SlowRead("osd versions", call => Count(service, call, DaemonMetadata.Version))
        .Commands;

    private static bool IsForOne(CommandCall call) => call.Arguments.Has("id");

    private static Func<CommandResult> ShowOne(OsdMapService service, CommandCall call)
    {
        var osd = call.Arguments.Osd();
        var metadata = service.Map.Exists(osd) ? service.FindMetadata(osd) ?? NeverBooted : throw OsdArguments.NoSuchOsd(osd);
        return () => call.Json(json => Write(json, osd, metadata), prettyByDefault: true);
    }

    private static Func<CommandResult> ShowAll(OsdMapService service, CommandCall call)
    {
        var osds = Snapshot(service);
        return () => call.Json(
            json =>
            {
                json.WriteStartArray();
                foreach (var (osd, metadata) in osds)
                {
                    Write(json, osd, metadata);
                }

                json.WriteEndArray();
            },
            prettyByDefault: true);
    }

    private static Func<CommandResult> Count(OsdMapService service, CommandCall call, string property)
    {
        var map = service.Map;
        var osds = Snapshot(service).Where(entry => map.IsUp(entry.Osd)).Select(static osd => osd.Metadata);
        return () => call.Json(json => DaemonMetadata.WriteCounts(json, DaemonMetadata.Counts(osds, property)), prettyByDefault: true);
    }

    /// <summary>Returns every existing OSD with its metadata. The result can be enumerated on any thread.</summary>
    private static IEnumerable<(int Osd, IReadOnlyDictionary<string, string> Metadata)> Snapshot(OsdMapService service)
    {
        var (map, stored) = (service.Map, service.SnapshotDaemonMetadata());
        return Merge().Where(entry => map.Exists(entry.Osd));

        IEnumerable<(int Osd, IReadOnlyDictionary<string, string> Metadata)> Merge()
        {
            var next = 0;
            foreach (var (name, metadata) in stored)
            {
                for (var osd = OsdArguments.Id(name); next <= osd; next++)
                {
                    yield return (next, next == osd ? metadata : NeverBooted);
                }
            }

            for (; next < map.Client.MaxOsd; next++)
            {
                yield return (next, NeverBooted);
            }
        }
    }

    private static void Write(Utf8JsonWriter json, int osd, IReadOnlyDictionary<string, string> metadata)
    {
        json.WriteStartObject();
        json.WriteNumber("id", osd);
        DaemonMetadata.WriteValues(json, metadata);
        json.WriteEndObject();
    }
}
