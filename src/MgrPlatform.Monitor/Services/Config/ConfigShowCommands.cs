using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Services.Config;

/// <summary>The commands that show options.</summary>
internal static class ConfigShowCommands
{
    private const int DefaultVersions = 10;

    public static IReadOnlyList<MonitorCommand> Of(ConfigService config) => new CommandHandlers()
        .Read("config get", call => Get(config, call))
        .Read("config dump", call => Dump(config, call))
        .Read("config help", call => Help(config, call))
        .Read("config ls", call => List(config.Context, call))
        .Read("config log", call => Log(config, call))
        .Read("config generate-minimal-conf", call => MinimalConf(config))
        .Commands;

    public static void Describe(Utf8JsonWriter json, ConfigOption option)
    {
        json.WriteStartObject();
        json.WriteString("name"u8, option.Name);
        json.WriteString("type"u8, option.Type);
        json.WriteString("level"u8, option.Level);
        json.WriteString("desc"u8, Summary(option));
        json.WriteString("default"u8, option.Default);
        json.WriteStrings("enum_values", option.Choices);
        WriteBound(json, "min"u8, option.Minimum);
        WriteBound(json, "max"u8, option.Maximum);
        json.WriteBoolean("can_update_at_runtime"u8, option.CanUpdate);
        json.WriteEndObject();
    }

    private static void WriteBound(Utf8JsonWriter json, ReadOnlySpan<byte> name, decimal? bound)
    {
        if (bound is { } number)
        {
            json.WriteNumber(name, number);
        }
        else
        {
            json.WriteString(name, "");
        }
    }

    private static string Summary(ConfigOption option) =>
        option.Description.Length > 0 ? option.Description : OptionSchema.FindSummary(option.Name);

    private static ConfigOption? Option(ConfigService config, string name) =>
        ConfigSchema.Find(name, config.Context.Service<MgrService>().Map, config.Context.Release);

    private static CommandResult Get(ConfigService config, CommandCall call)
    {
        var who = call.Arguments.String("who");
        if (!EntityName.TryParse(who, out var entity))
        {
            entity = EntityTypeNames.TryParse(who, out var type)
                ? new EntityName(type, "")
                : throw new CommandException(Errno.Invalid, $"unrecognized entity '{who}'");
        }

        var resolved = config.Resolve(entity);
        if (call.Arguments.Find("key") is not { } key)
        {
            return call.IsPlain
                ? Table(config, resolved.Values, isIndented: false)
                : call.Json(json => WriteResolved(json, config, resolved.Values));
        }

        var option = Option(config, key.Replace(' ', '_')) ?? throw new CommandException(Errno.NotFound, $"unrecognized key '{key}'");
        if (option.Name == "fsid")
        {
            return CommandResult.Success($"{config.Context.Fsid}\n");
        }

        var value = resolved.TryGetValue(option.Name, out var entry) ? entry.Value : ConfigValue.Normalize(option, option.Default);
        return CommandResult.Success(value + "\n");
    }

    private static CommandResult Dump(ConfigService config, CommandCall call) => call.IsPlain
        ? Table(config, config.Entries, isIndented: true)
        : call.Json(json =>
        {
            json.WriteStartArray();
            foreach (var entry in config.Entries)
            {
                var option = Option(config, entry.Name);
                json.WriteStartObject();
                json.WriteString("section", entry.Section);
                json.WriteString("name", entry.Name);
                json.WriteString("value", entry.Value);
                json.WriteString("level", option?.Level ?? "unknown");
                json.WriteBoolean("can_update_at_runtime", option?.CanUpdate ?? false);
                json.WriteString("mask", entry.Mask);
                foreach (var part in entry.Mask.Split('/', StringSplitOptions.RemoveEmptyEntries))
                {
                    var colon = part.IndexOf(':', StringComparison.Ordinal);
                    if (part[..colon] == "class")
                    {
                        json.WriteString("device_class", part[(colon + 1)..]);
                    }
                    else
                    {
                        json.WriteString("location_type", part[..colon]);
                        json.WriteString("location_value", part[(colon + 1)..]);
                    }
                }

                json.WriteEndObject();
            }

            json.WriteEndArray();
        });

    private static CommandResult Table(ConfigService config, IEnumerable<ConfigEntry> entries, bool isIndented)
    {
        var table = new TextTable(("WHO", false), ("MASK", false), ("LEVEL", false), ("OPTION", false), ("VALUE", false), ("RO", false));
        foreach (var entry in entries)
        {
            var option = Option(config, entry.Name);
            table.Add(
                (isIndented ? new string(' ', 2 * entry.Rank) : "") + entry.Section,
                entry.Mask,
                option?.Level ?? "unknown",
                entry.Name,
                entry.Value,
                option?.CanUpdate ?? false ? "" : "*");
        }

        return CommandResult.Success(table.ToString());
    }

    private static void WriteResolved(Utf8JsonWriter json, ConfigService config, IEnumerable<ConfigEntry> entries)
    {
        json.WriteStartObject();
        foreach (var entry in entries)
        {
            json.WriteStartObject(entry.Name);
            json.WriteString("value", entry.Value);
            json.WriteString("section", entry.Section);
            json.WriteStartObject("mask");
            foreach (var part in entry.Mask.Split('/', StringSplitOptions.RemoveEmptyEntries))
            {
                var colon = part.IndexOf(':', StringComparison.Ordinal);
                json.WriteString(part[..colon] == "class" ? "device_class" : part[..colon], part[(colon + 1)..]);
            }

            json.WriteEndObject();
            json.WriteBoolean("can_update_at_runtime", Option(config, entry.Name)?.CanUpdate ?? false);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static CommandResult Help(ConfigService config, CommandCall call)
    {
        var option = Option(config, call.Arguments.String("key").Replace(' ', '_')) ?? throw new CommandException(Errno.NotFound, "");
        if (call.IsPlain)
        {
            return CommandResult.Success(
                $"{option.Name} - {Summary(option)}\n  ({option.Type}, {option.Level})\n  Default: {option.Default}\n" +
                (option.Choices.Count > 0 ? $"  Possible values: {string.Join(' ', option.Choices)}\n" : "") +
                (option.Minimum is null ? "" : $"  Minimum: {option.Minimum}\n") +
                (option.Maximum is null ? "" : $"  Maximum: {option.Maximum}\n") +
                $"  Can update at runtime: {(option.CanUpdate ? "true" : "false")}\n");
        }

        return call.Json(json => Describe(json, option), prettyByDefault: true);
    }

    private static CommandResult List(MonitorContext monitor, CommandCall call)
    {
        var names = ConfigSchema.All(monitor.Release).Where(static option => option.Type != ConfigOption.DebugType)
            .Select(static option => option.Name).Concat(ConfigSchema.OfModules(monitor.Service<MgrService>().Map));
        return call.IsPlain ? new CommandResult(0, OutputBuffer.Collect(WriteLines), "") : call.Json(WriteArray);

        void WriteLines(IBufferWriter<byte> text)
        {
            foreach (var name in names)
            {
                text.Append($"{name}\n");
            }
        }

        void WriteArray(Utf8JsonWriter json)
        {
            json.WriteStartArray();
            foreach (var name in names)
            {
                json.WriteStringValue(name);
            }

            json.WriteEndArray();
        }
    }

    private static CommandResult Log(ConfigService config, CommandCall call)
    {
        var count = (int)Math.Clamp(call.Arguments.FindInteger("num") ?? DefaultVersions, 1, int.MaxValue);
        var versions = config.History(count).ToList();
        if (!call.IsPlain)
        {
            return call.Json(json =>
            {
                json.WriteStartArray();
                foreach (var (version, stamp, who, changes) in versions)
                {
                    json.WriteStartObject();
                    json.WriteNumber("version", version);
                    json.WriteString("timestamp", stamp.ToString());
                    json.WriteString("name", who);
                    json.WriteStartArray("changes");
                    foreach (var change in changes)
                    {
                        json.WriteStartObject();
                        json.WriteString("name", change.Key);
                        if (change.Before is not null)
                        {
                            json.WriteString("previous_value", change.Before);
                        }

                        if (change.After is not null)
                        {
                            json.WriteString("new_value", change.After);
                        }

                        json.WriteEndObject();
                    }

                    json.WriteEndArray();
                    json.WriteEndObject();
                }

                json.WriteEndArray();
            });
        }

        var text = new StringBuilder();
        foreach (var (version, stamp, who, changes) in versions)
        {
            text.Append(CultureInfo.InvariantCulture, $"--- {version} --- {stamp} ---{(who.Length > 0 ? $" {who} ---" : "")}\n");
            foreach (var change in changes)
            {
                text.Append(change.Before is null ? "" : $"- {change.Key} = {change.Before}\n");
                text.Append(change.After is null ? "" : $"+ {change.Key} = {change.After}\n");
            }
        }

        return CommandResult.Success(text.ToString());
    }

    private static CommandResult MinimalConf(ConfigService config)
    {
        var map = config.Context.MonMap;
        var hosts = string.Join(' ', map.Ranks.Select(name => map.Monitors[name].Addresses));
        return CommandResult.Success($"# minimal ceph.conf for {map.Fsid}\n[global]\n\tfsid = {map.Fsid}\n\tmon_host = {hosts}\n");
    }
}
