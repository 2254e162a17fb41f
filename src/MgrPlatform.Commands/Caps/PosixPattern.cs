using System.Text;

namespace MgrPlatform.Commands.Caps;

/// <summary>
/// Rewrites a POSIX extended regular expression, which Ceph uses in capabilities, for .NET. POSIX has
/// classes such as <c>[:alnum:]</c>, and no escapes inside brackets.
/// </summary>
internal static class PosixPattern
{
    private static readonly Dictionary<string, string> Classes = new(StringComparer.Ordinal)
    {
        ["[:alnum:]"] = "0-9A-Za-z",
        ["[:alpha:]"] = "A-Za-z",
        ["[:blank:]"] = @" \t",
        ["[:cntrl:]"] = @"\x00-\x1f\x7f",
        ["[:digit:]"] = "0-9",
        ["[:graph:]"] = "!-~",
        ["[:lower:]"] = "a-z",
        ["[:print:]"] = " -~",
        ["[:punct:]"] = @"!-/:-@\x5b-`{-~",
        ["[:space:]"] = @" \t-\r",
        ["[:upper:]"] = "A-Z",
        ["[:xdigit:]"] = "0-9A-Fa-f",
    };

    public static bool HasClass(string pattern) => Classes.Keys.Any(name => pattern.Contains(name, StringComparison.Ordinal));

    /// <summary>Whether a negated bracket has a backslash, as in <c>[^\s]</c>, and no class shows that POSIX is meant.</summary>
    public static bool ExcludesByEscape(string pattern) =>
        !HasClass(pattern)
        && pattern.Split("[^").Skip(1).Any(static bracket => bracket.Split(']')[0].Contains('\\', StringComparison.Ordinal));

    /// <summary>Returns null if a bracket is not closed or has an unknown class.</summary>
    public static string? Translate(string pattern)
    {
        var result = new StringBuilder("(?s)"); // In POSIX, a dot also matches a line break.
        for (var at = 0; at < pattern.Length; at++)
        {
            result.Append(pattern[at]);
            if (pattern[at] == '\\' && at + 1 < pattern.Length)
            {
                result.Append(pattern[++at]);
            }
            else if (pattern[at] == '[' && !TryCopyBracket(pattern, ref at, result))
            {
                return null;
            }
        }

        return result.ToString();
    }

    /// <summary>Moves <paramref name="at"/> from the opening to the closing bracket.</summary>
    private static bool TryCopyBracket(string pattern, ref int at, StringBuilder result)
    {
        if (pattern.AsSpan(++at) is ['^', ..])
        {
            result.Append(pattern[at++]);
        }

        // A closing bracket in the first place is an ordinary character.
        for (var first = at; at < pattern.Length && (pattern[at] != ']' || at == first); at++)
        {
            if (pattern.AsSpan(at) is not ['[', ':' or '.' or '=', ..])
            {
                result.Append(pattern[at] is '\\' or '[' or ']' ? "\\" : "").Append(pattern[at]);
                continue;
            }

            var end = pattern.IndexOf(']', at);
            if (end < 0 || !Classes.TryGetValue(pattern[at..(end + 1)], out var characters))
            {
                return false;
            }

            result.Append(characters);
            at = end;
        }

        result.Append(']');
        return at < pattern.Length;
    }
}
