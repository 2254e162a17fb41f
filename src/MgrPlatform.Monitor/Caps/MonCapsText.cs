namespace MgrPlatform.Monitor.Caps;

/// <summary>
/// Validates new mon caps against Ceph's grammar. <see cref="MonitorCaps"/> accepts slightly more, so that caps that are already
/// stored keep working.
/// </summary>
internal static class MonCapsText
{
    private const string Name = """(?:"[^"]+"|'[^']+'|[A-Za-z0-9_./-]+)""";
    private const string Is = @"(?:=|\s+)";
    private const string May = @"(?:\*|all|rw?x?|wx?|x)";
    private const string Restriction = $@"{Name}(?:=|\s+prefix\s+|\s+regex\s+){Name}";
    private const string Network = @"(?:\s+network\s+[0-9A-Fa-f.:/\[\]]+)?";

    private static readonly GrantReader Grants = new(
        $@"allow\s+{May}{Network}(?:\s+fsname{Is}[A-Za-z0-9_.-]+)?"
        + $@"|(?:allow\s+)?profile{Is}{Name}{Network}"
        + $@"|allow\s+service{Is}{Name}\s+{May}{Network}"
        + $@"|allow\s+command{Is}{Name}(?:\s+with\s+{Restriction}(?:\s+{Restriction})*)?{Network}");

    /// <param name="rest">The text after the last grant that could be parsed.</param>
    public static bool TryParse(string text, out string rest) =>
        Grants.TryRead(text, out _, out rest) && MonitorCaps.TryParse(text, out _, out rest);
}
