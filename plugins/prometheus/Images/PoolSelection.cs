using System.Text.RegularExpressions;

namespace MgrPlatform.Plugins.Prometheus.Images;

/// <summary>The option <c>rbd_stats_pools</c>: entries of <c>pool</c> or <c>pool/namespace</c>, where <c>*</c> matches any.</summary>
internal sealed partial class PoolSelection(string text)
{
    private readonly string[][] _entries = [.. Entry().Matches(text).Select(static entry => entry.Value.Split('/'))];

    public bool Includes(string pool) => EntriesOf(pool).Any();

    public bool Includes(string pool, string space) => EntriesOf(pool).Any(entry => entry is [_] or [_, "" or "*"] || entry[1] == space);

    /// <summary>The pools that are named but are not among <paramref name="pools"/>.</summary>
    public IEnumerable<string> UnknownPools(IEnumerable<string> pools) =>
        _entries.Select(static entry => entry[0]).Except(pools.Append("*"), StringComparer.Ordinal);

    private IEnumerable<string[]> EntriesOf(string pool) => _entries.Where(entry => entry[0] == "*" || entry[0] == pool);

    /// <summary>Like Ceph, it splits at commas and at any white space. A byte order mark comes from a value read from a file.</summary>
    [GeneratedRegex(@"[^\s,\uFEFF]+")]
    private static partial Regex Entry();
}
