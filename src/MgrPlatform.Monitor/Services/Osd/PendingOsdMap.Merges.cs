using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Removes the entries of a PG that was merged.</summary>
internal sealed partial class PendingOsdMap
{
    /// <summary>Removes a PG's upmaps and temporary mappings, because a later split can create a PG with the same ID.</summary>
    public void ForgetExceptions(PgId group)
    {
        if (Current.Client.PgTemp.ContainsKey(group))
        {
            NewPgTemp[group] = [];
        }
        else
        {
            NewPgTemp.Remove(group);
        }

        if (Current.Client.PrimaryTemp.ContainsKey(group))
        {
            NewPrimaryTemp[group] = -1;
        }

        NewPgUpmap.Remove(group);
        NewPgUpmapItems.Remove(group);
        if (Current.Client.PgUpmap.ContainsKey(group))
        {
            OldPgUpmap.Add(group);
        }

        if (Current.Client.PgUpmapItems.ContainsKey(group))
        {
            OldPgUpmapItems.Add(group);
        }
    }
}
