using System.Text.Json.Serialization;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>
/// A folder whose manifest restricts its module. Without that file it would pass for a module of ceph-mgr, which may do everything.
/// The record's name is the module's. The cluster stores it, because a manager in a container may lose its own state at a restart.
/// </summary>
internal sealed record ManifestRecord(int Format, string Folder)
{
    public const int CurrentFormat = 1;

    public static readonly RecordSet<ManifestRecord> Records = new("mgr/.manifests/", CurrentFormat, ManifestJson.Default.ManifestRecord)
    {
        IsValid = static (_, record) => !string.IsNullOrEmpty(record.Folder),
        Fallback = "The module does not start without a manifest; running it with one replaces the record",
        IsPurged = true,
    };

    /// <param name="running">The code that is loaded now, whose record may not be stored yet.</param>
    /// <returns>The plugin that was found, with a problem if it has lost its manifest.</returns>
    public static Plugin RefuseIfMissing(Plugin found, Plugin? running, KeySnapshot store)
    {
        if (found is not { Manifest: null, Problem: null })
        {
            return found;
        }

        var stored = Records.Find(store, found.Name);
        var isRunning = running is { IsCephPlugin: false } && running.Folder == found.Folder;
        if (!isRunning && stored.Problem is null && stored.Value?.Folder != found.Folder)
        {
            return found;
        }

        return found with
        {
            Problem = $"{Path.Combine(found.Folder, PluginManifest.FileName)} is missing, and without it the module would have all "
                + "capabilities and no sandbox. Restore the file. To run a Python module unrestricted, give it a manifest with "
                + $"\"{CephCompatibility.Field}\": \"{CephCompatibility.Value}\"",
        };
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(JsonFormRecord))]
[JsonSerializable(typeof(ManifestRecord))]
[JsonSerializable(typeof(StoreVersionRecord))]
internal sealed partial class ManifestJson : JsonSerializerContext;
