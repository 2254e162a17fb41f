using System.Text.Json.Serialization;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>
/// Options and data that a module must get before its next run starts. They need many writes, and the monitors have no transactions, so
/// this record is stored first and deleted last. Its name is <c>MODULE/ID</c>.
/// </summary>
/// <param name="Package">
/// The checksum of the package that the change belongs to. It is in force only while the module's <see cref="Installation"/> names its ID,
/// so one write commits code, options and data. Null for an import, which is in force at once.
/// </param>
/// <param name="Options">A null value removes the option.</param>
/// <param name="Data">It replaces the module's store.</param>
/// <param name="SkipsCopy">The operator wants no copy of the data that is replaced.</param>
internal sealed record PendingChange(
    int Format, string Id, string? Package = null, Dictionary<string, string?>? Options = null, StoreCopy? Data = null,
    bool SkipsCopy = false)
{
    public const int CurrentFormat = 1;

    public static readonly RecordSet<PendingChange> Records = new("mgr/.changes/", CurrentFormat, DataJson.Default.PendingChange)
    {
        Includes = static name => !TransactionRecord.IsName(name),
        IsValid = static (name, record) => name.EndsWith($"/{record.Id}", StringComparison.Ordinal),
        Fallback = "The module does not start, because its options or data may be half changed; check them, and remove the key",
        IsPurged = true,
    };

    /// <inheritdoc cref="StoreCopy.IsLeftover"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUndo { get; init; }

    /// <summary>Only read. A manager of 0.10.0, and not the operator, has set <see cref="SkipsCopy"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeededNoCopy { get; init; }

    /// <summary>The module's copies and the host's other records of it are deleted too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPurge { get; init; }

    /// <summary>Identifies the command of an import, so that it runs once although its client resends it.</summary>
    public string? Request { get; init; }

    /// <summary>The changes that are in force, oldest first. There are two only if an import has taken over from another change.</summary>
    public static List<PendingChange> InForce(KeySnapshot store, string module)
    {
        var stored = Records.List(store, $"{module}/").Select(static pair => pair.Record).ToList();
        var committed = stored.Count == 0 ? null : PackageRecords.Installations.Find(store, module).Value?.Change;
        return [.. stored.Where(change => change.Id == committed), .. stored.Where(static change => change.Package is null)];
    }

    public static PendingChange? Find(KeySnapshot store, string module) => InForce(store, module).LastOrDefault();

    /// <summary>Why this code must not start; null if it may.</summary>
    public static string? FindConflict(KeySnapshot store, Plugin plugin)
    {
        var problems = Records.NamesOf(store, plugin.Name).Select(name => Records.FindProblem(store, name));
        if (problems.OfType<string>().FirstOrDefault() is { } problem)
        {
            return $"a change of its options or data is unfinished, and {problem}";
        }

        return Find(store, plugin.Name) is { Data: not null } ? "its stored data is being replaced" : null;
    }

    /// <summary>False for the code that the change's package replaces.</summary>
    public bool IsFor(Plugin plugin) => Package is null || Package == Installation.ChecksumOf(plugin.Folder);

    public PendingChange Without(Dictionary<string, string?>? options) =>
        this with { Options = Options?.Where(option => options?.ContainsKey(option.Key) != true).ToDictionary() };

    /// <summary>What the options are once this change is made.</summary>
    public KeySnapshot ApplyTo(KeySnapshot options, string module) =>
        (Options ?? []).Aggregate(options, (changed, option) => changed.With(StoreKey.Of(module, option.Key), option.Value));
}
