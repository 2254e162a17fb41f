using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>
/// Validates a client's command map strictly, as the manager does, and converts its arguments to their declared types. Monitors
/// are more lenient, and accept whatever <see cref="CommandArguments"/> can read.
/// </summary>
/// <remarks>
/// Undeclared members are passed on unchanged, as in Ceph. Its modules read <c>format</c>, <c>target</c> and <c>width</c> that
/// way, and a newer client may send more than an older module declares.
/// </remarks>
public static class CommandMapCheck
{
    /// <summary>Returns the error for a command that is not in the table.</summary>
    public static CommandBinding Unknown(CommandTable table, JsonObject command) => CommandBinding.Refuse(
        null,
        PrefixOf(command) is { } prefix
            ? $"{CephPhrases.NoHandler(prefix)}: {ArgumentBinder.Unknown(table, prefix.Split(' ', StringSplitOptions.RemoveEmptyEntries))}"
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
