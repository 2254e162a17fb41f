using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>
/// An argument's description and example; either may be empty. They are not part of the signature, because Ceph's CLI fails on a field
/// that it does not know.
/// </summary>
/// <param name="Example">A value as it is typed on a command line. The values of a list are separated by spaces.</param>
public sealed record ArgumentHelp(string Name, string Description, string Example)
{
    /// <summary>The member of a command in the runner protocol and in <c>get_command_descriptions</c>.</summary>
    public const string Member = "arg_help";

    internal static JsonObject ToJson(ImmutableArray<ArgumentHelp> arguments) => new(arguments.Select(static help =>
        KeyValuePair.Create<string, JsonNode?>(help.Name, new JsonObject { ["desc"] = help.Description, ["example"] = help.Example })));

    /// <summary>Reads the member of a server's command description, and skips what is malformed.</summary>
    internal static ImmutableArray<ArgumentHelp> FromJson(JsonElement command)
    {
        if (!command.TryGetProperty(Member, out var arguments) || arguments.ValueKind != JsonValueKind.Object)
        {
            return [];
        }

        return
        [
            .. arguments.EnumerateObject()
                .Where(static help => help.Value.ValueKind == JsonValueKind.Object)
                .DistinctBy(static help => help.Name)
                .Select(static help => new ArgumentHelp(
                    help.Name, CommandDescriptions.Text(help.Value, "desc"), CommandDescriptions.Text(help.Value, "example"))),
        ];
    }

    /// <summary>Returns why the argument would reject the example, or null.</summary>
    public string? FindExampleError(ArgumentDeclaration argument)
    {
        var values = ExampleValues(argument);
        foreach (var value in values)
        {
            if (ArgumentText.Read(argument, value, partial: false, out var error) is null)
            {
                return error;
            }
        }

        return values.Length > 0 && !argument.IsRepeated && values.Length != argument.Count ? $"it needs {argument.Count} values" : null;
    }

    internal string[] ExampleValues(ArgumentDeclaration argument) =>
        argument.IsList || Example.Length == 0 ? Example.Split(' ', StringSplitOptions.RemoveEmptyEntries) : [Example];
}
