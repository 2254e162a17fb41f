using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Settings;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Lifecycle.Data;

/// <summary>Finds out whether a module's migration may have changed something that the copy of its store does not restore.</summary>
internal sealed class MigrationReach(HostEnvironment env, string module)
{
    private StoreVersionRecord? Record => StoreVersionRecord.Records.Find(env.Backend.Store, module).Value;

    /// <summary>Below level 0.9, a migration relies on being repeated until it has finished, and may leave other state half done.</summary>
    public bool AllowsUndo() => Record is { AcceptsUndo: true } || IsOnlyStore();

    /// <summary>The <see cref="StoreVersionRecord.OptionsDigest"/> for an attempt of this code that begins now.</summary>
    public string? FindBaseline(Plugin plugin)
    {
        // The copy also undoes the earlier attempts. Code for another version can have arrived with its own options.
        var followsOtherChanges = Record is { MigratingFrom: not null, Copy: not null } earlier
            && (earlier.Version == StoreVersionRecord.VersionOf(plugin) ? !IsOnlyStore() : earlier.OptionsDigest is null);
        return followsOtherChanges || MayActElsewhere(plugin) ? null : Observe();
    }

    /// <summary>Nothing but the store has changed since the last migration began, as far as the host can see.</summary>
    private bool IsOnlyStore() => Record?.OptionsDigest is { } digest && digest == Observe();

    private static bool MayActElsewhere(Plugin plugin) =>
        plugin.Capabilities is not { Commands: [], Remote: [], Options: [], Rados: false, CallRoutes: false }
        || plugin.Manifest?.Sandbox is { Write.IsEmpty: false } or { Connect.IsEmpty: false } or { UnlessOption: not null };

    /// <returns>The hash of the module's options; null if it has files.</returns>
    private string? Observe() => env.Files.HasData(env.Options.DataFolderOf(module))
        ? null
        : ModuleStore.ComputeDigest(env.Backend.Options.Below(StoreKey.PrefixOf(module)));
}
