using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Removes the entries of a PG that was merged.</summary>
internal sealed partial class PendingOsdMap
{
    /// <summary>Removes a PG's upmaps and temporary mappings, because a later split can create a PG with the same ID.</summary>
    public void RemoveMappingOverrides(PgId pg)
    {
        if (Current.Client.PgTemp.ContainsKey(pg))
        {
            NewPgTemp[pg] = [];
        }
        else
        {
            NewPgTemp.Remove(pg);
        }

        if (Current.Client.PrimaryTemp.ContainsKey(pg))
        {
            NewPrimaryTemp[pg] = -1;
        }

        NewPgUpmap.Remove(pg);
        NewPgUpmapItems.Remove(pg);
        if (Current.Client.PgUpmap.ContainsKey(pg))
        {
            OldPgUpmap.Add(pg);
        }

        if (Current.Client.PgUpmapItems.ContainsKey(pg))
        {
            OldPgUpmapItems.Add(pg);
        }
    }
}
