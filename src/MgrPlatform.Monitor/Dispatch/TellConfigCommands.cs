using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary><c>ceph tell mon.a config …</c>: reads and changes the options of this process only.</summary>
internal sealed class TellConfigCommands(MonitorContext monitor)
{
    private readonly Dictionary<Release, List<ConfigOption>> _shown = [];

    // Caches the formatted values, because formatting a default means parsing it, and the configuration rarely changes.
    private readonly Dictionary<string, string?> _values = [];
    private ConfigSnapshot? _valuesOf;

    private ConfigSnapshot Config => monitor.Config;

    public static IReadOnlyList<MonitorCommand> Of(MonitorContext monitor)
    {
        var commands = new TellConfigCommands(monitor);
        return new CommandHandlers(CommandCatalog.MonitorTell)
            .Read("config get", call => commands.Values(call, [Named(call)], withName: false))
            .Read("config show", call => commands.Values(call, commands.Chosen(call), withName: true))
            .Read("config diff", commands.Diff)
            .Read("config diff get", commands.Diff)
            .Read("config help", call => call.Json(json => commands.WriteHelp(json, call), prettyByDefault: true))
            .Read("config set", commands.Set)
            .Read("config unset", commands.Unset)
            .Read("injectargs", commands.Inject)
            .Commands;
    }

    private static ConfigOption Named(CommandCall call) =>
        ConfigSchema.Find(ConfScanner.NormalName(call.Arguments.String("var")).Replace('-', '_'))
        ?? throw new CommandException(Errno.NotFound, $"error getting '{call.Arguments.String("var")}': (2) No such file or directory");

    private static KeyValuePair<string, string> Checked(ConfigOption option, string text)
    {
        Refuse.If(
            !option.CanUpdate || MonitorSettings.IsQuorumOption(option.Name),
            Errno.PermissionDenied,
            $"Configuration option '{option.Name}' may not be modified at runtime");
        return ConfigValue.TryParse(option, text, out var value, out var error)
            ? new(option.Name, value)
            : throw new CommandException(Errno.Invalid, $"Parse error setting {option.Name} to '{text}': {error}");
    }

    private List<ConfigOption> Chosen(CommandCall call)
    {
        if (call.Arguments.Has("var"))
        {
            return [Named(call)];
        }

        var release = monitor.Release;
        if (!_shown.TryGetValue(release, out var options))
        {
            var names = ConfigReport.ShownNames(Config, OptionSchema.Of(release));
            _shown[release] = options = [.. names.Select(name => ConfigSchema.Find(name, release)).OfType<ConfigOption>()];
        }

        return options;
    }

    private void WriteHelp(Utf8JsonWriter json, CommandCall call)
    {
        if (call.Arguments.Has("var"))
        {
            ConfigShowCommands.Describe(json, Named(call));
            return;
        }

        json.WriteStartArray();
        Chosen(call).ForEach(option => ConfigShowCommands.Describe(json, option));
        json.WriteEndArray();
    }

    private CommandResult Values(CommandCall call, List<ConfigOption> options, bool withName) => call.Json(
        json =>
        {
            json.WriteStartObject();
            if (withName)
            {
                json.WriteString("name", $"mon.{monitor.Name}");
            }

            foreach (var option in options)
            {
                json.WriteString(option.Name, option.Name == "fsid" ? $"{monitor.Fsid}" : ValueOf(option.Name));
            }

            json.WriteEndObject();
        },
        prettyByDefault: true);

    private string? ValueOf(string name)
    {
        if (_valuesOf != Config)
        {
            _valuesOf = Config;
            _values.Clear();
        }

        if (!_values.TryGetValue(name, out var value))
        {
            _values[name] = value = Config.Find(name);
        }

        return value;
    }

    private CommandResult Diff(CommandCall call)
    {
        JsonObject all = [];
        var requested = call.Arguments.Has("var") ? Named(call).Name : null;
        foreach (var name in ConfigReport.SetNames(Config).Where(name => requested is null || name == requested))
        {
            all[name] = ConfigReport.Diff(Config, name, static value => JsonValue.Create(value));
        }

        return call.Json(new JsonObject { ["diff"] = all });
    }

    private CommandResult Set(CommandCall call)
    {
        var (name, value) = Checked(Named(call), string.Join(' ', call.Arguments.Strings("val")));
        monitor.Configure(Config.With(ConfigLevel.Override, name, value));

        // As in Ceph, a debug level is never reported as "not observed".
        var isObserved = Config.Obeyed.Find(name) is { Use: OptionUse.Runtime } || Named(call).Type == ConfigOption.DebugType;
        return call.Json(new JsonObject { ["success"] = isObserved ? "" : $"{name} = '{value}' (not observed by the mgrp monitor) " });
    }

    private CommandResult Unset(CommandCall call)
    {
        monitor.Configure(Config.With(ConfigLevel.Override, Named(call).Name, null));
        return call.Json(new JsonObject { ["success"] = "" });
    }

    /// <summary>
    /// Accepts <c>--name=value</c>, <c>--name value</c>, <c>--flag</c> and <c>--no-flag</c>. If any argument is invalid, none is
    /// applied.
    /// </summary>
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

        var changed = Config;
        changes.ForEach(change => changed = changed.With(ConfigLevel.Override, change.Key, change.Value));
        monitor.Configure(changed);
        var status = string.Concat(changes.Select(static change => $"{change.Key} = '{change.Value}' "));
        return call.Json(new JsonObject()) with { Status = status };
    }
}
