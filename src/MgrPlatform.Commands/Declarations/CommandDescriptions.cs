using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>Writes and reads the reply to Ceph's <c>get_command_descriptions</c>.</summary>
public static class CommandDescriptions
{
    /// <summary>The command that clients send to a daemon before any other. It needs no caps.</summary>
    public const string Prefix = "get_command_descriptions";

    /// <summary>The key in a manager's metadata that identifies the command table that mgrp monitors have from it.</summary>
    public const string VersionKey = "mgrp_commands_version";

    /// <summary>Lists a command's named arguments for mgrp's clients. Ceph's CLI of any release ignores this member.</summary>
    private const string NamedMember = "named_args";

    private const int MaximumCommands = 20_000;

    private static readonly ConditionalWeakTable<CommandTable, CommandResult> Replies = [];

    public static CommandResult Reply(CommandTable table) =>
        Replies.GetValue(table, static table => CommandResult.Success(ToJson(table).ToJsonString()));

    /// <summary>
    /// Writes the descriptions as a monitor does. Fields are passed on without validation, because a manager may be newer than
    /// its monitors.
    /// </summary>
    /// <param name="isFull">Includes the service, permission and flags, which the descriptions of <c>tell</c> commands omit.</param>
    /// <param name="withPositional">Writes the field <c>positional</c>, on which the CLI of 16.2 fails.</param>
    public static void WriteVerbatim(
        Utf8JsonWriter json, IEnumerable<CommandDeclaration> commands, bool isFull, bool withPositional = false)
    {
        json.WriteStartObject();
        var number = 0;
        foreach (var command in commands.Where(static command => !command.Traits.HasFlag(CommandTraits.Internal)))
        {
            json.WriteStartObject(Key(number++));
            json.WriteStartArray("sig");
            foreach (var word in command.Parts.Where(static part => !part.Contains('=', StringComparison.Ordinal)))
            {
                json.WriteStringValue(word);
            }

            var followsMarker = false;
            foreach (var part in command.Signature.Split(' '))
            {
                followsMarker |= part == "--";
                if (part.Contains('=', StringComparison.Ordinal))
                {
                    WriteFields(json, part, followsMarker, withPositional);
                }
            }

            json.WriteEndArray();
            json.WriteString("help", command.Description);
            if (isFull)
            {
                json.WriteString("module", command.Service);
                json.WriteString("perm", command.Permission);
                json.WriteNumber("flags", (uint)command.Flags);
            }

            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    /// <param name="withPositional">
    /// Marks named arguments with Ceph's field <c>positional</c>. The CLI of 16.2 fails on that field, so by default they are listed in
    /// a member of the command.
    /// </param>
    public static JsonObject ToJson(CommandTable table, bool withPositional = false)
    {
        var commands = new JsonObject();
        var number = 0;
        foreach (var entry in table.Entries)
        {
            var signature = new JsonArray([.. entry.Signature.Words.Select(static word => (JsonNode)word)]);
            foreach (var argument in entry.Signature.Arguments)
            {
                signature.Add((JsonNode)ToJson(argument, withPositional));
            }

            var command = new JsonObject
            {
                ["sig"] = signature,
                ["help"] = entry.Declaration.Description,
                ["module"] = entry.Service,
                ["perm"] = entry.Declaration.Permission,
                ["flags"] = (int)entry.Flags,
            };
            if (!entry.Declaration.ArgumentHelp.IsEmpty)
            {
                command[ArgumentHelp.Member] = ArgumentHelp.ToJson(entry.Declaration.ArgumentHelp);
            }

            if (!withPositional && entry.Signature.Arguments.Any(static argument => !argument.IsPositional))
            {
                var named = entry.Signature.Arguments.Where(static argument => !argument.IsPositional);
                command[NamedMember] = new JsonArray([.. named.Select(static argument => (JsonNode)argument.Name)]);
            }

            commands[Key(number++)] = command;
        }

        return commands;
    }

    /// <summary>Parses a server's descriptions as the cluster's commands. Invalid ones are skipped and returned as refusals.</summary>
    /// <param name="firstWord">Parses only the commands that begin with this word, which is faster; null for all.</param>
    public static CommandTableChange FromJson(JsonElement descriptions, string? firstWord = null)
    {
        List<CommandEntry> entries = [];
        var refusals = ImmutableArray.CreateBuilder<CommandRefusal>();
        if (descriptions.ValueKind != JsonValueKind.Object)
        {
            refusals.Add(new CommandRefusal(CommandTable.ClusterOwner, "", "the command descriptions are not a JSON object"));
            return new CommandTableChange(CommandTable.Empty, refusals.ToImmutable());
        }

        var position = 0;
        foreach (var command in descriptions.EnumerateObject().Take(MaximumCommands))
        {
            position++;
            if (!IsForCommandLine(command.Value) || (firstWord is not null && !BeginsWith(command.Value, firstWord)))
            {
                continue;
            }

            if (TryRead(command.Value, out var entry, out var error))
            {
                entries.Add(entry! with { Position = position });
            }
            else
            {
                refusals.Add(new CommandRefusal(CommandTable.ClusterOwner, command.Name, error));
            }
        }

        return new CommandTableChange(new CommandTable(entries), refusals.ToImmutable());
    }

    private static string Key(int number) => string.Create(CultureInfo.InvariantCulture, $"cmd{number:000}");

    private static void WriteFields(Utf8JsonWriter json, string argument, bool followsMarker, bool withPositional)
    {
        var fields = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var field in argument.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var pair = field.Split('=', 2);
            fields[pair[0]] = pair.ElementAtOrDefault(1) ?? "";
        }

        var isNamed = (fields.Remove("positional", out var positional) && IsFalse(positional)) || followsMarker;

        // Ceph's CLI fails at every command unless each named argument has the boolean false in 'req'.
        var isMarked = withPositional && isNamed;
        if (isMarked)
        {
            fields.Remove("req");
        }

        json.WriteStartObject();
        foreach (var (name, value) in fields)
        {
            json.WriteString(name, value);
        }

        if (isMarked)
        {
            json.WriteBoolean("req", false);
            json.WriteBoolean("positional", false);
        }

        json.WriteEndObject();

        static bool IsFalse(string text) => bool.TryParse(text, out var flag) && !flag;
    }

    private static JsonObject ToJson(ArgumentDeclaration argument, bool withPositional)
    {
        var json = new JsonObject { ["name"] = argument.Name, ["type"] = ArgumentTypeNames.Name(argument.Type) };
        if (!argument.IsRequired)
        {
            json["req"] = false;
        }

        if (argument.IsList)
        {
            json["n"] = argument.IsRepeated ? "N" : argument.Count.ToString(CultureInfo.InvariantCulture);
        }

        if (argument.Range is { } range)
        {
            json["range"] = range.ToString();
        }

        if (!argument.Choices.IsEmpty)
        {
            json["strings"] = string.Join('|', argument.Choices);
        }

        if (argument.GoodCharacters is { } characters)
        {
            json["goodchars"] = characters.Pattern;
        }

        if (withPositional && !argument.IsPositional)
        {
            json["positional"] = false;
        }

        return json;
    }

    // Ceph can hide a command from the command line: "avail": "rest".
    private static bool IsForCommandLine(JsonElement command) =>
        command.ValueKind != JsonValueKind.Object || !command.TryGetProperty("avail", out var avail)
        || avail.ValueKind != JsonValueKind.String || avail.GetString()!.Contains("cli", StringComparison.Ordinal);

    private static bool BeginsWith(JsonElement command, string word) =>
        command.ValueKind == JsonValueKind.Object && command.TryGetProperty("sig", out var parts) && parts.ValueKind == JsonValueKind.Array
        && parts.GetArrayLength() > 0 && parts[0].ValueKind == JsonValueKind.String && parts[0].ValueEquals(word);

    private static bool IsListedAsNamed(JsonElement command, string argument) =>
        command.TryGetProperty(NamedMember, out var names) && names.ValueKind == JsonValueKind.Array
        && names.EnumerateArray().Any(name => name.ValueKind == JsonValueKind.String && name.ValueEquals(argument));

    private static bool TryRead(JsonElement command, out CommandEntry? entry, out string error)
    {
        entry = null;
        if (command.ValueKind != JsonValueKind.Object
            || !command.TryGetProperty("sig", out var parts) || parts.ValueKind != JsonValueKind.Array)
        {
            error = "it has no 'sig' list";
            return false;
        }

        var words = ImmutableArray.CreateBuilder<string>();
        var arguments = ImmutableArray.CreateBuilder<ArgumentDeclaration>();
        foreach (var part in parts.EnumerateArray())
        {
            if (part.ValueKind == JsonValueKind.String && arguments.Count == 0)
            {
                words.Add(part.GetString()!);
            }
            else if (part.ValueKind != JsonValueKind.Object)
            {
                error = $"'{part.GetRawText()}' is not an argument declaration";
                return false;
            }
            else if (!ArgumentReader.TryReadJson(part, out var argument, out error))
            {
                return false;
            }
            else
            {
                arguments.Add(IsListedAsNamed(command, argument!.Name) ? argument with { IsPositional = false } : argument);
            }
        }

        if (!CommandSignature.TryCreate(words.ToImmutable(), arguments.ToImmutable(), out var signature, out error))
        {
            return false;
        }

        var flags = (CommandFlags)(command.TryGetProperty("flags", out var bits) && bits.TryGetInt32(out var value) ? value : 0);
        var declaration = new CommandDeclaration(
            signature!.Declaration, Text(command, "help"), Text(command, "perm"), flags.HasFlag(CommandFlags.Poll))
        {
            Flags = flags, Service = Text(command, "module"), ArgumentHelp = ArgumentHelp.FromJson(command),
        };
        entry = new CommandEntry(CommandTable.ClusterOwner, declaration, signature);
        return true;
    }

    internal static string Text(JsonElement command, string name) =>
        command.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : "";
}
