using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Mkfs;

/// <summary>The state that a new cluster takes over from another one. The maps keep their epochs.</summary>
/// <param name="OsdMap">The OSD map, which must already have the new cluster's fsid.</param>
/// <param name="FsMap">The FS map. Its MDS daemons are removed, so each rank waits for a standby.</param>
public sealed record InitialContents(
    OsdMap OsdMap,
    FsMap FsMap,
    IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> OsdMetadata,
    IReadOnlyList<ConfigEntry> Options);
