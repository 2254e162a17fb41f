using System.Text.RegularExpressions;

namespace MgrPlatform.Monitor.Caps;

/// <summary>
/// Validates manager caps, such as <c>allow rw, profile rbd pool=vms namespace=a, allow module rbd_support with pool=vms rw</c>.
/// The monitor checks only that they are valid, and the manager enforces them.
/// </summary>
internal static class MgrCaps
{
    private const string Name = """(?:"[^"]+"|'[^']+'|[A-Za-z0-9_./-]+)""";
    private const string Is = @"(?:=|\s+)";
    private const string May = @"(?:\*|all|rw?x?|wx?|x)";
    private const string Pair = $@"(?<key>{Name})(?:\s*=\s*|\s+prefix\s+|\s+regex\s+){Name}";
    private const string Pairs = $@"{Pair}(?:\s+{Pair})*";
    private const string Network = @"(?:\s+network\s+[0-9A-Fa-f.:/\[\]]+)?";

    private static readonly GrantReader Grants = new(
        $@"allow\s+{May}{Network}"
        + $@"|(?:allow\s+)?profile{Is}(?<profile>{Name})(?<with>\s+{Pairs})?{Network}"
        + $@"|allow\s+service{Is}{Name}\s+{May}{Network}"
        + $@"|allow\s+module{Is}{Name}(?:\s+with\s+{Pairs})?\s+{May}{Network}"
        + $@"|allow\s+command{Is}{Name}(?:\s+with\s+{Pairs})?{Network}");

    private static readonly Regex Restriction = new(
        Pair, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture);

    /// <summary>Returns the end of Ceph's error message for invalid caps, or null if they are valid.</summary>
    public static string? FindError(string text)
    {
        if (!Grants.TryRead(text, out var grants, out var rest))
        {
            return $", stopped at {(text.Length == 0 ? "end of" : $"'{rest}' of")} '{text}'";
        }

        foreach (var grant in grants.Where(static grant => grant.Groups["profile"].Success))
        {
            var profile = GrantReader.Unquoted(grant.Groups["profile"].Value);
            var unknownKey = profile is "rbd" or "rbd-read-only"
                ? Restriction.Matches(grant.Groups["with"].Value).Select(static pair => GrantReader.Unquoted(pair.Groups["key"].Value))
                    .FirstOrDefault(static key => key is not ("pool" or "namespace"))
                : null;
            if (unknownKey is not null)
            {
                return $" during profile evaluation: profile '{profile}' does not recognize key '{unknownKey}'";
            }

            // The rgw profile was added in later releases. Like the osd and mds profiles, it grants nothing.
            if (profile is not ("rbd" or "rbd-read-only" or "read-only" or "read-write" or "crash" or "osd" or "mds" or "rgw"))
            {
                return $" during profile evaluation: unrecognized profile '{profile}'";
            }
        }

        return null;
    }
}
