using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>
/// The JSON form of the level that a .NET module began with. Its stored values have that form unless they are marked, so the record
/// never changes. The record's name is the module's.
/// </summary>
internal sealed record LevelRecord(int Format, string StoredJson)
{
    public const string Remedy = "restore the key, or remove it if the module's level has never changed";

    public const int CurrentFormat = 1;
    public const string Plain = "plain";

    private const string Attributes = "attributes";

    public static readonly RecordSet<LevelRecord> Records = new("mgr/.levels/", CurrentFormat, ManifestJson.Default.LevelRecord)
    {
        IsValid = static (_, record) => record.StoredJson is Plain or Attributes,
        Fallback = $"The module does not start; {Remedy}",
        IsPurged = true,
    };

    /// <returns>The record that a module needs and does not have yet, or null.</returns>
    public static LevelRecord? FindMissing(ModuleAgent agent, KeySnapshot store)
    {
        var run = agent.Current;
        if ((run?.Plugin ?? agent.Plugin) is not { Language: PluginLanguage.DotNet } plugin || Records.Find(store, agent.Name).Exists)
        {
            return null;
        }

        if ((run?.Declarations.Level ?? plugin.Level).Has(LevelRule.JsonAttributes))
        {
            // Without attributes, a rollback to the plain form reads the same values.
            var usesAttributes = run?.Declarations.LevelUses.Any(static use => use.Rule == LevelRule.JsonAttributes) == true;
            return usesAttributes ? new LevelRecord(CurrentFormat, Attributes) : null;
        }

        // A disabled module can be upgraded before it runs again.
        var isNeeded = run is not null || (!plugin.Level.IsAssumed && store.Below(StoreKey.PrefixOf(agent.Name)).Any());
        return isNeeded ? new LevelRecord(CurrentFormat, Plain) : null;
    }
}
