using System.Text.RegularExpressions;

namespace MgrPlatform.Monitor.Caps;

/// <summary>
/// Parses caps text as a list of grants that are separated by commas or semicolons. The pattern for one grant must not need
/// backtracking (no lookahead, for example), so that parsing takes linear time.
/// </summary>
internal sealed class GrantReader(string grant)
{
    private readonly Regex _grant = new(
        $@"\A\s*(?:{grant})\s*", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture);

    /// <param name="rest">The text after the last grant that could be parsed.</param>
    public bool TryRead(string text, out List<Match> grants, out string rest)
    {
        grants = [];
        rest = text;
        if (text.Length > MonitorCaps.MaximumLength)
        {
            return false;
        }

        var at = 0;
        while (_grant.Match(text[at..]) is { Success: true } found)
        {
            grants.Add(found);
            at += found.Length;
            rest = text[at..];
            if (rest.Length == 0)
            {
                return true;
            }

            if (rest[0] is not (',' or ';'))
            {
                return false;
            }

            at++;
        }

        return false;
    }

    public static string Unquoted(string name) => name.Trim('"', '\'');
}
