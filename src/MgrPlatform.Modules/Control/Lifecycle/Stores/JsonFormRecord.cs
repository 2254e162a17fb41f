using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>
/// The JSON form of a .NET module's stored values: <c>attributes</c> if their JSON attributes were applied, or else <c>plain</c>. A value
/// can fit both forms with different meanings, so only an import changes the record. The record's name is the module's.
/// </summary>
internal sealed record JsonFormRecord(int Format, string StoredJson)
{
    public const string Remedy = "restore the key, or remove it if the module has always had the form 'attributes'";

    public const int CurrentFormat = 1;
    public const string Plain = "plain";

    private const string Attributes = "attributes";

    public static readonly RecordSet<JsonFormRecord> Records = new("mgr/.levels/", CurrentFormat, ManifestJson.Default.JsonFormRecord)
    {
        IsValid = static (_, record) => record.StoredJson is Plain or Attributes,
        Fallback = $"The module does not start; {Remedy}",
        IsPurged = true,
    };

    /// <summary>mgrp 0.7 and earlier wrote no record, so the module's present code is the only evidence of the plain form.</summary>
    /// <returns>The record that a module needs and does not have yet, or null.</returns>
    public static JsonFormRecord? FindMissing(Plugin? code, bool isRunning, KeySnapshot store)
    {
        if (code is not { Language: PluginLanguage.DotNet } || Records.Find(store, code.Name).Exists)
        {
            return null;
        }

        if (OutdatedCode.StoresPlainJson(code))
        {
            return new JsonFormRecord(CurrentFormat, Plain);
        }

        return isRunning ? new JsonFormRecord(CurrentFormat, Attributes) : null;
    }
}
