using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The keys that come and go with an OSD: its own, and the one that unlocks its encrypted disk.</summary>
internal interface IOsdKeys
{
    /// <summary>What an entity may do at the OSDs; empty for nothing.</summary>
    string CapsOf(EntityName name);

    bool IsWriteable { get; }

    /// <summary>
    /// Whether all these secrets are stored for the OSD already. Refuses what is no key, and any that differs from the stored one: the OSD
    /// that logs in with that would be locked out.
    /// </summary>
    bool Has(int osd, Guid uuid, OsdSecrets secrets);

    /// <summary>Stores secrets that <see cref="Has"/> has looked at.</summary>
    void Make(int osd, Guid uuid, OsdSecrets secrets);

    void Remove(int osd, Guid uuid);
}
