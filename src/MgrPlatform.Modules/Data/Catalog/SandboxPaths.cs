using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>The files and directories that a sandbox grants for reading, or for writing.</summary>
/// <param name="Paths">Absolute and normalized. A directory includes everything below it.</param>
/// <param name="Options">Names of the module's options whose values are granted too.</param>
public sealed record SandboxPaths(ImmutableArray<string> Paths, ImmutableArray<string> Options)
{
    public static SandboxPaths None { get; } = new([], []);

    public bool IsEmpty => Paths.IsEmpty && Options.IsEmpty;

    public SandboxPaths Union(SandboxPaths other) => new([.. Paths.Union(other.Paths)], [.. Options.Union(other.Options)]);

    /// <summary>What these grant and the others do not.</summary>
    internal IEnumerable<string> DescribeBeyond(SandboxPaths other)
    {
        var paths = Paths.Where(path => !other.Paths.Any(granted => Posix.IsWithin(path, granted)));
        return paths.Concat(Options.Except(other.Options).Select(static option => $"the path in its option '{option}'"));
    }

    internal JsonArray ToJson() =>
        new([.. Paths.Concat(Options.Select(static option => PluginSandbox.OptionPrefix + option)).Select(static text => (JsonNode)text)]);
}
