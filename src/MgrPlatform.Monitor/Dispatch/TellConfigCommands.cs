using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary><c>ceph tell mon.a config …</c>: the options of this one process.</summary>
internal sealed class TellConfigCommands(MonitorContext monitor)
{
    private MonitorConfig Config => monitor.Config;

    public static IReadOnlyList<MonitorCommand> Of(MonitorContext monitor)
    {
        var words = new TellConfigCommands(monitor);
        return new CommandHandlers(CommandCatalog.MonitorTell)
            .Read("config get", call => call.Json(words.Values([Named(call)], [])))
            .Read("config show", call => call.Json(words.Values(words.Chosen(call), new() { ["name"] = $"mon.{monitor.Name}" })))
            .Read("config diff", words.Diff)
            .Read("config diff get", words.Diff)
            .Read("config help", call => call.Json(call.Arguments.Has("var")
                ? ConfigShowCommands.Describe(Named(call))
                : new JsonArray([.. words.Chosen(call).Select(ConfigShowCommands.Describe)])))
            .Read("config set", words.Set)
            .Read("config unset", words.Unset)
            .Read("injectargs", words.Inject)
            .Commands;
    }

    private static ConfigOption Named(CommandCall call) =>
        ConfigSchema.Find(ConfScanner.NormalName(call.Arguments.String("var")).Replace('-', '_'))
        ?? throw new CommandException(Errno.NotFound, $"error getting '{call.Arguments.String("var")}': (2) No such file or directory");

    private static KeyValuePair<string, string> Checked(ConfigOption option, string text)
    {
        Refuse.If(
            !option.CanUpdate || MonitorSettings.IsOfQuorum(option.Name),
            Errno.PermissionDenied,
            $"Configuration option '{option.Name}' may not be modified at runtime");
        return ConfigValue.TryParse(option, text, out var value, out var error)
            ? new(option.Name, value)
            : throw new CommandException(Errno.Invalid, $"Parse error setting {option.Name} to '{text}': {error}");
    }

    private IEnumerable<ConfigOption> Chosen(CommandCall call) => call.Arguments.Has("var")
        ? [Named(call)]
        : ConfigSchema.All(monitor.Release).OrderBy(static option => option.Name, StringComparer.Ordinal);

    private JsonObject Values(IEnumerable<ConfigOption> options, JsonObject into)
    {
        foreach (var option in options)
        {
            into[option.Name] = option.Name == "fsid" ? $"{monitor.Fsid}" : Config[option.Name];
        }

        return into;
    }

    private CommandResult Diff(CommandCall call)
    {
        JsonObject all = [];
        foreach (var option in Chosen(call).Where(option => Config.FindSet(option.Name) is not null))
        {
            var levels = all[option.Name] = new JsonObject { ["default"] = MonitorConfig.Normal(option, option.Default) };
            foreach (var (level, values) in new[] { ("file", Config.Started), ("mon", Config.Stored), ("override", Config.Told) })
            {
                if (values.TryGetValue(option.Name, out var value))
                {
                    levels[level] = value;
                }
            }

            levels["final"] = Config[option.Name];
        }

        return call.Json(new JsonObject { ["diff"] = all });
    }

    private CommandResult Set(CommandCall call)
    {
        var (name, value) = Checked(Named(call), string.Join(' ', call.Arguments.Strings("val")));
        monitor.Configure(Config with { Told = Config.Told.SetItem(name, value) });
        return call.Json(new JsonObject { ["success"] = "" });
    }

    private CommandResult Unset(CommandCall call)
    {
        monitor.Configure(Config with { Told = Config.Told.Remove(Named(call).Name) });
        return call.Json(new JsonObject { ["success"] = "" });
    }

    /// <summary><c>--name=value</c>, <c>--name value</c>, <c>--flag</c>, <c>--no-flag</c>; all of them or none.</summary>
    private CommandResult Inject(CommandCall call)
    {
        var (given, others) = CephCommandLine.ParseInjected(call.Arguments.Strings("injected_args"), areDashesOptional: true);
        Refuse.If(others.Count > 0, Errno.Invalid, $"failed to parse arguments: {string.Join(' ', others)}");
        List<KeyValuePair<string, string>> changes = [];
        foreach (var argument in given)
        {
            if (argument.FindInjectionProblem() is { } problem)
            {
                throw new CommandException(Errno.Invalid, problem);
            }

            var option = ConfigSchema.Find(argument.Name)
                ?? throw new CommandException(Errno.Invalid, $"failed to parse arguments: {argument.Typed[0]}");
            changes.Add(Checked(option, argument.Value));
        }

        monitor.Configure(Config with { Told = Config.Told.SetItems(changes) });
        var status = string.Concat(changes.Select(static change => $"{change.Key} = '{change.Value}' "));
        return call.Json(new JsonObject()) with { Status = status };
    }
}
