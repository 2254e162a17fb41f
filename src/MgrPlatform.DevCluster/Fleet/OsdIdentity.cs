using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>What a simulated OSD authenticates and boots with.</summary>
/// <param name="Former">The address that the map has for an OSD that is up. With it, the OSD continues without booting.</param>
internal sealed record OsdIdentity(int Id, Guid Uuid, CephxKey Key, IReadOnlyDictionary<string, string> Metadata, EntityAddress? Former);
