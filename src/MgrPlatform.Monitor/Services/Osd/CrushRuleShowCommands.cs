using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The commands that show CRUSH rules, CRUSH tunables and erasure code profiles.</summary>
internal sealed class CrushRuleShowCommands(OsdMapService service)
{
    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service)
    {
        var handlers = new CrushRuleShowCommands(service);
        return new CommandHandlers()
            .Read("osd crush rule ls", call => handlers.List(call, static _ => true))
            .Read("osd crush rule list", call => handlers.List(call, static _ => true))
            .Read("osd crush rule ls-by-class", handlers.ListByClass)
            .Read("osd crush rule dump", handlers.Dump)
            .Read(
                "osd crush show-tunables",
                call => call.Json(json => handlers.Map.DumpTunablesAlone(json, service.Context.Release), prettyByDefault: true))
            .Read("osd crush get-tunable", handlers.GetTunable)
            .Read("osd erasure-code-profile ls", handlers.ListProfiles)
            .Read("osd erasure-code-profile get", handlers.GetProfile)
            .Commands;
    }

    private CrushMap Map => service.Map.Client.Crush ?? new CrushMap();

    private CommandResult List(CommandCall call, Func<CrushRule, bool> wanted)
    {
        var names =
            Map.RuleNames.Where(pair => Map.Rules[pair.Key] is { } rule && wanted(rule)).Select(static pair => pair.Value).ToArray();
        return CrushShowCommands.Strings(call, names);
    }

    private CommandResult ListByClass(CommandCall call)
    {
        var suffix = "~" + call.Arguments.String("class");
        return List(call, rule => rule.Steps.Any(step => step.Operation == CrushOperation.Take
            && Map.ItemNames.GetValueOrDefault(step.First, "").EndsWith(suffix, StringComparison.Ordinal)));
    }

    private CommandResult Dump(CommandCall call)
    {
        if (call.Arguments.Find("name") is not { Length: > 0 } name)
        {
            return call.Json(json => Map.DumpRulesAlone(json, service.Context.Release), prettyByDefault: true);
        }

        var id = Map.FindRule(name) ?? throw new CommandException(Errno.NotFound, $"unknown crush rule '{name}'");
        return call.Json(json => Map.DumpRule(json, id, service.Context.Release), prettyByDefault: true);
    }

    private CommandResult GetTunable(CommandCall call)
    {
        var value = Map.Tunables.StrawCalcVersion;
        return call.IsPlain
            ? CommandResult.Success($"{value}\n")
            : call.Json(json =>
            {
                json.WriteStartObject();
                json.WriteNumber("straw_calc_version", value);
                json.WriteEndObject();
            });
    }

    private CommandResult ListProfiles(CommandCall call)
    {
        var names = service.Map.Client.ErasureCodeProfiles.Keys.ToArray();
        return CrushShowCommands.Strings(call, names);
    }

    private CommandResult GetProfile(CommandCall call)
    {
        var name = call.Arguments.String("name");
        if (!service.Map.Client.ErasureCodeProfiles.TryGetValue(name, out var profile))
        {
            throw new CommandException(Errno.NotFound, $"unknown erasure code profile '{name}'");
        }

        return call.IsPlain
            ? CommandResult.Success(string.Concat(profile.Select(static pair => $"{pair.Key}={pair.Value}\n")))
            : call.Json(json =>
            {
                json.WriteStartObject();
                foreach (var (key, value) in profile)
                {
                    json.WriteString(key, value);
                }

                json.WriteEndObject();
            });
    }
}
