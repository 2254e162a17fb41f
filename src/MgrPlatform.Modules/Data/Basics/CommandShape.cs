using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Modules.Data.Basics;

/// <summary>Checks that a command can be carried in a message to or from a module, so that a bad one affects only its sender.</summary>
internal static class CommandShape
{
    /// <summary>The same limit as for the manager's and the monitors' own commands.</summary>
    private const int MaxDepth = 16;

    /// <returns>Why the command is refused, or null.</returns>
    public static string? FindProblem(JsonObject command)
    {
        using var writer = new Utf8JsonWriter(Stream.Null, new JsonWriterOptions { MaxDepth = MaxDepth });
        try
        {
            command.WriteTo(writer);
            return null;
        }
        catch (InvalidOperationException) when (writer.CurrentDepth >= MaxDepth)
        {
            return $"the command is nested more than {MaxDepth} levels deep";
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException)
        {
            return $"the command is not valid JSON: {error.Message}";
        }
    }
}
