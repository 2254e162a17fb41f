using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Manager.Commands;

/// <summary>Writes a command as JSON that Ceph's daemons read unchanged.</summary>
public static partial class CommandEncoder
{
    /// <summary>
    /// Ceph does not join the two escapes of a character above U+FFFF, so it would store another key or value. Every encoder of .NET
    /// escapes such a character. Letters are not escaped either, because the monitors copy the text to the audit log.
    /// </summary>
    public static string Encode(JsonObject command) => Escape().Replace(
        command.ToJsonString(),
        static match => Regex.Unescape(match.Value) is var text && (text.Length == 2 || char.IsLetter(text[0])) ? text : match.Value);

    // An escaped backslash is matched too, so that the text after it is not taken for an escape.
    [GeneratedRegex(@"\\\\|\\uD[89AB][0-9A-F]{2}\\uD[C-F][0-9A-F]{2}|\\u[0-9A-F]{4}")]
    private static partial Regex Escape();
}
