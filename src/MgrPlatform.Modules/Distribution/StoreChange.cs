using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Distribution;

/// <summary>Compares the version of a module's stored data with the <c>store_version</c> of the code that is to run on it.</summary>
internal sealed record StoreChange(Plugin Plugin, Stored<StoreVersionRecord> Record)
{
    public int From => Record.Value?.Version ?? 1;

    public int To => StoreVersionRecord.VersionOf(Plugin);

    public bool IsDowngrade => Record.Value?.IsTooNewFor(Plugin) == true;

    /// <summary>The code has yet to begin or to finish its migration.</summary>
    public bool IsPending => !IsDowngrade && StoreVersionRecord.FindMigration(Record.Value, Plugin) is not null;

    /// <summary>Why the code must not start on the data; null if it may.</summary>
    public string? Conflict => IsDowngrade ? $"{Code} has store_version {To}, but the stored data has version {From}" : Record.Problem;

    /// <summary>The record after a forced downgrade. Data that never reached the lower version still needs that migration.</summary>
    public StoreVersionRecord Lowered =>
        new(StoreVersionRecord.CurrentFormat, To, Record.Value!.MigratingFrom < To ? Record.Value.MigratingFrom : null);

    private string Code => Plugin.Version is "" ? Plugin.Folder : $"{Plugin.Name} {Plugin.Version}";

    public static StoreChange Of(KeySnapshot keys, Plugin plugin) => new(plugin, StoreVersionRecord.Records.Find(keys, plugin.Name));

    /// <summary>Reads from the monitors, because the local copy may be one change behind right after a failover.</summary>
    public static async Task<StoreChange> ReadAsync(IClusterStore store, Plugin plugin, CancellationToken cancellationToken) =>
        Of(await store.ReadStoreAsync(StoreVersionRecord.Records.Prefix, cancellationToken), plugin);

    /// <summary>An unreadable record is refused even with <c>--force</c>, because a guess could skip a migration.</summary>
    public CommandException? FindRefusal(bool isForced)
    {
        if (Record.Problem is { } problem)
        {
            return new CommandException(
                Errno.Invalid, $"the version of the stored data is unknown, so nothing was changed: {problem}; see 'ceph health detail'");
        }

        return !IsDowngrade || isForced ? null : new CommandException(
            Errno.PermissionDenied,
            $"{Conflict}, so nothing was changed; to start that code although it may misread the data, repeat the command with --force");
    }
}
