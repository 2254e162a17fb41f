using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>Parses one command-line word into the values of an argument.</summary>
internal static class WordValues
{
    /// <param name="byName">Whether the value was given as <c>--name value</c>.</param>
    internal static bool TryRead(
        ArgumentDeclaration argument, string word, bool byName, bool partial, out List<JsonNode> values, out string error)
    {
        values = [];
        error = "";
        // A list may be separated by commas, except for a positional string, which may contain commas itself.
        var parts = argument.IsRepeated && (byName || argument.Type != ArgumentType.String) ? word.Split(',') : [word];
        foreach (var part in parts)
        {
            var value = ArgumentText.Read(argument, part, partial, out error);
            error = error.Length > 0 || partial ? error : CheckPath(argument.Type, part);
            if (value is null || error.Length > 0)
            {
                return false;
            }

            values.Add(argument.Type == ArgumentType.Filepath ? JsonValue.Create(Path.GetFullPath(part.Length == 0 ? "." : part)) : value);
        }

        return true;
    }

    private static string CheckPath(ArgumentType type, string word) => type switch
    {
        ArgumentType.Filepath => LocalPath.CheckFile(word),
        ArgumentType.Socketpath => LocalPath.CheckSocket(word),
        _ => "",
    };
}
