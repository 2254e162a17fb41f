using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>
/// The <see cref="PgInfo"/> of each PG in one OSD's previous report, with a hash of the bytes that it was decoded from. An OSD sorts its
/// PGs, so the next report finds them in the same order, without a lookup. Not thread-safe.
/// </summary>
public sealed class PgInfoCache
{
    /// <summary>Ten times the PGs that Ceph lets an OSD have. It bounds the memory for an OSD that reports PGs that do not exist.</summary>
    internal const int Capacity = 8192;

    internal Entry[] Entries { get; set; } = [];

    /// <param name="Hash">With 128 bits, an accidental collision is out of reach. A deliberate one affects only its sender's PGs.</param>
    internal readonly record struct Entry(PgId Id, UInt128 Hash, int Primary, PgInfo Info);
}
