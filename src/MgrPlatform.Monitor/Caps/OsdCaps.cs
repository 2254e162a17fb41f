using System.Text.RegularExpressions;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Caps;

/// <summary>
/// Parses OSD caps, such as <c>allow rwx pool=a, profile rbd pool=b</c>. The OSDs enforce them. The monitor checks their syntax,
/// and whether they allow writes to a pool, which entitles a client to create and remove snapshots in it.
/// </summary>
internal static class OsdCaps
{
    private const string Name = """(?:"[^"]+"|'[^']+'|[A-Za-z0-9_./-]+)""";
    private const string Is = @"(?:=|\s+)";
    private const string Permissions =
        @"(?:(?<may>\*|all|rw?x?|wx?|x)(?:\s+class-(?:read|write))*|class-(?:read|write)(?:\s+class-(?:read|write))*"
        + $@"|class\s+{Name}(?:\s+{Name})?)";

    private const string Pool = $@"(?:\s+pool{Is}(?<pool>{Name}))?";
    private const string Namespace = $"""(?<part>\s+namespace{Is}(?:""|''|{Name}\*?))?""";
    private const string Tag = $@"(?<tag>\s+tag\s+{Name}\s+(?:{Name}|\*)\s*=\s*(?:{Name}|\*))";
    private const string Where = $@"(?:{Tag}|{Pool}{Namespace}(?<part>\s+object_prefix\s+{Name})?)";

    private static readonly GrantReader Grants = new(
        $@"(?:profile{Is}(?<profile>{Name}){Pool}{Namespace}|allow\s+{Permissions}{Where}|allow{Where}\s+{Permissions})"
        + @"(?:\s+network\s+[0-9A-Fa-f.:/\[\]]+)?");

    /// <param name="rest">The text after the last grant that could be parsed.</param>
    public static bool TryParse(string text, out string rest) => Grants.TryRead(text, out _, out rest);

    /// <param name="pool">The pool's name; null if the pool does not exist.</param>
    /// <param name="release">Since 18.2 a grant for a namespace or an object prefix that names no pool counts for every pool.</param>
    public static bool MayWrite(string text, string? pool, Release release = Release.Pacific) =>
        Grants.TryRead(text, out var grants, out _) && grants.Any(grant => Writes(grant) && Covers(grant, pool, release));

    private static bool Writes(Match grant) => grant.Groups["profile"].Success
        ? GrantReader.Unquoted(grant.Groups["profile"].Value) is "rbd" or "read-write"
        : grant.Groups["may"].Value is "*" or "all" || grant.Groups["may"].Value.Contains('w', StringComparison.Ordinal);

    private static bool Covers(Match grant, string? pool, Release release) => grant.Groups["pool"].Success
        ? GrantReader.Unquoted(grant.Groups["pool"].Value) == pool
        : !grant.Groups["tag"].Success && (release >= Release.Reef || !grant.Groups["part"].Success);
}
