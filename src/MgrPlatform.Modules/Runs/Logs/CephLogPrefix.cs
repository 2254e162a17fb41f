using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Runs.Logs;

/// <summary>
/// Ceph 20.2's <c>mgr_module</c> formats a module's lines itself, as <c>[cephadm INFO cephadm.serve] Deploying</c>, and passes no level.
/// </summary>
internal static partial class CephLogPrefix
{
    /// <returns>Null when the line has no such prefix.</returns>
    public static (string Level, string Source, string Text)? Split(string module, string line) =>
        Prefix().Match(line) is { Success: true } prefix && prefix.Groups["module"].ValueSpan.SequenceEqual(module)
            ? (prefix.Groups["level"].Value.ToLowerInvariant(), prefix.Groups["logger"].Value, line[prefix.Length..])
            : null;

    [GeneratedRegex(@"^\[(?<module>\S+) (?<level>DEBUG|INFO|WARNING|ERROR|CRITICAL) (?<logger>[^\s\]]+)\] ")]
    private static partial Regex Prefix();
}
