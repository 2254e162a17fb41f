using System.Collections.ObjectModel;

namespace MgrPlatform.Contract;

/// <summary>The changes of a what-if, in the order in which they are applied.</summary>
public sealed record MapChange
{
    /// <summary>Commands that change the CRUSH tree, each without <c>osd crush</c>.</summary>
    public IReadOnlyList<string> Crush { get; init; } = [];

    public IReadOnlyList<int> Out { get; init; } = [];

    public IReadOnlyDictionary<int, double> Reweights { get; init; } = ReadOnlyDictionary<int, double>.Empty;

    /// <summary>Rule names by pool name.</summary>
    public IReadOnlyDictionary<string, string> Rules { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>All wanted OSDs of some PGs. Null is a missing shard.</summary>
    public IReadOnlyList<(string Pg, int?[] Osds)> Mapped { get; init; } = [];

    /// <summary>Acting sets to judge under the changed map.</summary>
    public IReadOnlyList<(string Pg, int?[] Osds)> Acting { get; init; } = [];
}
