using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>
/// Reads strictly, as a manager does: checks a command map that came ready from a client, and gives its arguments their declared types.
/// A monitor takes what <see cref="CommandArguments"/> can read.
/// </summary>
/// <remarks>
/// Members that are not declared are passed on untouched: Ceph does so, its modules read <c>format</c>, <c>target</c> or
/// <c>width</c> that way, and a newer client may send more than an older module declares.
/// </remarks>
public static class CommandMapCheck
{
    public static CommandBinding Bind(CommandTable table, JsonObject command)
    {
        // A prefix has more than one form only among the monitors' own commands.
        CommandBinding? first = null;
        foreach (var entry in table.FindAll(PrefixOf(command) ?? ""))
        {
            var binding = Bind(entry, command);
            if (binding.IsBound)
            {
                return binding;
            }

            first ??= binding;
        }

        return first ?? Unknown(table, command);
    }

    /// <summary>The refusal of a command that the table does not have.</summary>
    public static CommandBinding Unknown(CommandTable table, JsonObject command) => CommandBinding.Refuse(
        null,
        PrefixOf(command) is { } prefix
            ? ArgumentBinder.Unknown(table, prefix.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            : "the command has no 'prefix'; send it as a string, as in {\"prefix\": \"fs status\"}");

    public static CommandBinding Bind(CommandEntry entry, JsonObject command)
    {
        var bound = (JsonObject)command.DeepClone();
        foreach (var argument in entry.Signature.Arguments)
        {
            var given = bound[argument.Name];
            if (given is null)
            {
                bound.Remove(argument.Name);
                if (argument.IsRequired)
                {
                    return Refuse(entry, $"the argument '{argument.Name}' ({ArgumentTypeNames.Name(argument.Type)}) is missing");
                }

                continue;
            }

            var value = ArgumentJson.Read(argument, given, out var error);
            if (value is null)
            {
                return Refuse(entry, $"{error} (argument '{argument.Name}')");
            }

            bound[argument.Name] = value;
        }

        return new CommandBinding(entry, bound, "");
    }

    private static string? PrefixOf(JsonObject command) =>
        command["prefix"] is JsonValue value && value.GetValueKind() == JsonValueKind.String ? value.GetValue<string>() : null;

    private static CommandBinding Refuse(CommandEntry entry, string reason) =>
        CommandBinding.Refuse(entry, $"{reason}; usage: {entry.Signature.Usage}");
}
