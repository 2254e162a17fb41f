using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Manages the secrets that are created and removed with an OSD: its cephx key, and the keys for its encrypted disk.</summary>
internal interface IOsdKeys
{
    /// <summary>Returns an entity's <c>osd</c> caps, or an empty string if it has none.</summary>
    string CapsOf(EntityName name);

    bool IsWriteable { get; }

    /// <summary>
    /// Whether all these secrets are already stored for the OSD. Throws if a key is malformed or differs from the stored one,
    /// because replacing the stored key would lock out the OSD that uses it.
    /// </summary>
    bool Has(int osd, Guid uuid, OsdSecrets secrets);

    /// <summary>Stores secrets that <see cref="Has"/> has validated.</summary>
    void Make(int osd, Guid uuid, OsdSecrets secrets);

    void Remove(int osd, Guid uuid);
}
