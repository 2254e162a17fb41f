using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Manager.Role;

/// <summary>Writes a command as JSON that Ceph's daemons read unchanged.</summary>
public static partial class CommandEncoder
{
    /// <summary>
    /// Ceph does not join the two escapes of a character above U+FFFF, so it would store another key or value. Every encoder of .NET
    /// escapes such a character.
    /// </summary>
    public static string Encode(JsonObject command) => Escape().Replace(
        command.ToJsonString(), static match => match.Groups["pair"].Success ? Regex.Unescape(match.Value) : match.Value);

    // An escaped backslash is matched too, so that the text after it is not taken for an escape.
    [GeneratedRegex(@"\\\\|(?<pair>\\uD[89AB][0-9A-F]{2}\\uD[C-F][0-9A-F]{2})")]
    private static partial Regex Escape();
}
