using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Quorum;

/// <summary>mgrp only: the state of a monitor's disk, and its quorum. It is the end of a <see cref="MonLinkReport"/>.</summary>
/// <param name="Quorum">The ranks in the sender's quorum, or empty if it is in none.</param>
public sealed record MonStateReport(
    bool IsDiskFailing,
    bool NeedsFailingDisk,
    uint SyncMilliseconds,
    uint SyncLimitMilliseconds,
    uint ElectionEpoch,
    IReadOnlyList<int> Quorum)
{
    private const byte Format = 1;

    /// <summary>Returns null for an unknown format.</summary>
    internal static MonStateReport? Decode(ref WireReader reader) => reader.ReadByte() != Format
        ? null
        : new MonStateReport(
            reader.ReadBool(),
            reader.ReadBool(),
            reader.ReadUInt32(),
            reader.ReadUInt32(),
            reader.ReadUInt32(),
            reader.ReadList(Codecs.Int32));

    internal void Encode(WireWriter writer)
    {
        writer.WriteByte(Format);
        writer.WriteBool(IsDiskFailing);
        writer.WriteBool(NeedsFailingDisk);
        writer.WriteUInt32(SyncMilliseconds);
        writer.WriteUInt32(SyncLimitMilliseconds);
        writer.WriteUInt32(ElectionEpoch);
        writer.WriteList(Quorum, Codecs.Int32);
    }
}
