using System.Globalization;

namespace MgrPlatform.Monitor.Caps;

/// <summary>
/// Validates MDS caps, such as <c>allow r, allow rws fsname=a path=/b root_squash, allow rw path=/c uid=1000 gids=1000,1001</c>.
/// The monitor checks only their syntax, and the MDS enforces them.
/// </summary>
internal static class MdsCaps
{
    private const string Path = """\s+path=(?:"[^"]*"|'[^']*'|[A-Za-z0-9_./-]+)""";
    private const string Owner = @"\s+(?<owner>uid=[0-9]+(?:\s+gids=[0-9]+(?:,[0-9]+)*)?)";

    // uid and gids may follow a bare path, but cannot be combined with fsname or root_squash.
    private static readonly GrantReader Grants = new(
        $@"allow\s+(?:\*|all|rwf?p?s?|r)(?:(?:{Path})?{Owner}|(?:\s+fsname=[A-Za-z0-9_.-]+)?(?:{Path})?(?:\s+root_squash)?)"
        + @"(?:\s+network\s+[0-9A-Fa-f.:/\[\]]+)?");

    /// <param name="rest">The text after the last grant that could be parsed.</param>
    public static bool TryParse(string text, out string rest)
    {
        rest = "";
        if (text == "allow")
        {
            return true; // The legacy form, which grants read and write access.
        }

        if (!Grants.TryRead(text, out var grants, out rest))
        {
            return false;
        }

        foreach (var owner in grants.Select(static grant => grant.Groups["owner"].Value))
        {
            if (FindTooLarge(owner) is { } at)
            {
                rest = text[(text.IndexOf(owner, StringComparison.Ordinal) + at)..];
                return false;
            }
        }

        return true;
    }

    // Finds a uid or gid that does not fit in 32 bits, which the MDS could not parse. Returns the position at which Ceph's parser
    // stops, so that the error message is the same.
    private static int? FindTooLarge(string owner)
    {
        for (var at = 0; at < owner.Length; at++)
        {
            var end = at + 1;
            while (end < owner.Length && owner[end] != ',' && !char.IsWhiteSpace(owner[end]))
            {
                end++;
            }

            var number = owner[at..end];
            number = number[(number.IndexOfAny(['=', ',']) + 1)..].Trim();
            if (!uint.TryParse(number, CultureInfo.InvariantCulture, out _))
            {
                return char.IsWhiteSpace(owner[at]) ? at + 1 : at;
            }

            at = end - 1;
        }

        return null;
    }
}
