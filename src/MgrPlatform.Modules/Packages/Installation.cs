using System.Text.Json.Serialization;

namespace MgrPlatform.Modules.Packages;

/// <summary>What a cluster knows of an installed module: one key, so that a change is whole or has not happened.</summary>
/// <param name="Previous">What a rollback goes back to.</param>
/// <param name="RolledBack">The last change was a rollback. Clients repeat a command whose manager has died: it must do no more.</param>
internal sealed record Installation(int Format, StoredPackage Current, StoredPackage? Previous = null, bool RolledBack = false)
{
    [JsonIgnore]
    public IEnumerable<StoredPackage> Packages => Previous is null ? [Current] : [Current, Previous];
}
