using System.Text.Json.Nodes;

namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>A module's store, as <c>module export</c> shows it.</summary>
/// <param name="Keys">All keys and values, sorted.</param>
/// <param name="MigratingFrom">Set while the data is partly migrated.</param>
internal sealed record StoreContent(string Keys, int Version = 1, int? MigratingFrom = null)
{
    /// <summary>The size of the largest store that the simulated managers copy.</summary>
    public const int MaxCopyBytes = 4000;

    public static StoreContent Empty { get; } = new("");

    /// <summary>No run or observation may find it, and no copy is kept of it.</summary>
    public static StoreContent HalfReplaced { get; } = new("", Version: 0);

    public static string Describe(IEnumerable<KeyValuePair<string, string>> pairs) =>
        string.Join(' ', pairs.Select(static pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));

    public static StoreContent OfExport(ReadOnlySpan<byte> file)
    {
        var export = JsonNode.Parse(file)!;
        var pairs = export["values"]!.AsObject().Select(static pair => KeyValuePair.Create(pair.Key, (string)pair.Value!));
        return new StoreContent(Describe(pairs), (int)export["store_version"]!, (int?)export["migrating_from"]);
    }

    public override string ToString() => $"[version {Version}{(MigratingFrom is null ? "" : $" from {MigratingFrom}")}: {Keys}]";
}
