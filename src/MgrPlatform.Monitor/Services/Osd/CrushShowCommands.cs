using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that show the CRUSH tree, its device classes and its weight sets.</summary>
internal sealed class CrushShowCommands(OsdMapService service)
{
    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service)
    {
        var handlers = new CrushShowCommands(service);
        return new CommandHandlers()
            .Read("osd crush dump", call => call.Json(json => handlers.Map.Dump(json, service.Context.Release), prettyByDefault: true))
            .Read("osd crush tree", handlers.Tree)
            .Read("osd crush ls", handlers.List)
            .Read("osd crush class ls", handlers.ListClasses)
            .Read("osd crush class ls-osd", handlers.ListClassOsds)
            .Read("osd crush get-device-class", call => call.IsPlain ? handlers.NameClasses(call) : handlers.GetClasses(call))
            .Read("osd crush weight-set ls", handlers.ListWeightSets)
            .Read("osd crush weight-set dump", call => call.Json(handlers.Map.DumpChooseArgs, prettyByDefault: true))
            .Commands;
    }

    private CrushMap Map => service.Map.Client.Crush ?? new CrushMap();

    private CommandResult Tree(CommandCall call)
    {
        var hasShadows = call.Arguments.Flag("show_shadow") || call.Arguments.Has("shadow"); // Ceph 16.2 names the argument "shadow".
        var tree = new OsdTree(service.Map, []) { IsCrushOnly = true, HasShadows = hasShadows };
        return call.IsPlain ? CommandResult.Success(tree.ToText()) : call.Json(json => tree.Write(json));
    }

    private CommandResult List(CommandCall call)
    {
        var node = call.Arguments.String("node");
        var id = Map.FindItem(node) ?? throw new CommandException(Errno.NotFound, $"node '{node}' does not exist");
        var names = (Map.BucketOf(id)?.Items ?? [id]).Select(item => Map.ItemNames.GetValueOrDefault(item, "")).ToArray();
        return Strings(call, names);
    }

    private CommandResult ListClasses(CommandCall call) => call.Json(
        json =>
        {
            json.WriteStartArray();
            foreach (var name in Map.ClassNames.Values)
            {
                json.WriteStringValue(name);
            }

            json.WriteEndArray();
        },
        prettyByDefault: true);

    private CommandResult ListClassOsds(CommandCall call)
    {
        var className = call.Arguments.String("class");
        var osds = Map.ItemClasses.Keys.Where(id => id >= 0 && Map.ClassOf(id) == className).ToArray();
        return call.IsPlain
            ? CommandResult.Success(string.Concat(osds.Select(static osd => $"{osd}\n")))
            : call.Json(json =>
            {
                json.WriteStartArray();
                foreach (var osd in osds)
                {
                    json.WriteNumberValue(osd);
                }

                json.WriteEndArray();
            });
    }

    private CommandResult GetClasses(CommandCall call) => call.Json(json =>
    {
        json.WriteStartArray();
        foreach (var osd in OsdArguments.Ids(call.Arguments.Strings("ids")))
        {
            json.WriteStartObject();
            json.WriteNumber("osd", osd);
            json.WriteString("device_class", Map.ClassOf(osd) ?? "");
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    private CommandResult NameClasses(CommandCall call)
    {
        var osds = OsdArguments.Ids(call.Arguments.Strings("ids"));
        return Strings(call, [.. osds.Select(osd => $"{(osds.Count > 1 ? $"osd.{osd} " : "")}{Map.ClassOf(osd)}")]);
    }

    private CommandResult ListWeightSets(CommandCall call)
    {
        var names = Map.ChooseArgs.Keys.Select(id => id == CrushMap.CompatChooseArgs ? "(compat)" : PoolName(id)).ToArray();
        return Strings(call, names);
    }

    private string PoolName(long id) =>
        service.Map.Client.PoolNames.TryGetValue(id, out var name) ? name : id.ToString(CultureInfo.InvariantCulture);

    public static CommandResult Strings(CommandCall call, IReadOnlyList<string> values) => call.IsPlain
        ? CommandResult.Success(string.Concat(values.Select(static value => value + "\n")))
        : call.Json(json =>
        {
            json.WriteStartArray();
            foreach (var value in values)
            {
                json.WriteStringValue(value);
            }

            json.WriteEndArray();
        });
}
