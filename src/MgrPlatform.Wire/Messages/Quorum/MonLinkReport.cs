using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages.Quorum;

/// <summary>
/// mgrp only: the state of a monitor's links to its peers, by rank. It is sent as the padding of <see cref="MMonPing"/>, whose
/// content has no meaning in Ceph.
/// </summary>
public sealed record MonLinkReport(uint MapEpoch, IReadOnlyList<int> Unheard, IReadOnlyList<int> Unlinked, bool IsInMinority)
{
    // Ceph's padding consists of zeros.
    private const byte Format = 1;

    /// <summary>Follows the other fields. Null if the padding ends there.</summary>
    public MonStateReport? State { get; init; }

    /// <summary>Returns null for plain padding and for an unknown format.</summary>
    internal static MonLinkReport? FromPadding(ReadOnlyMemory<byte> padding)
    {
        if (padding.Span is not [Format, ..])
        {
            return null;
        }

        var reader = new WireReader(padding[1..]);
        return new MonLinkReport(reader.ReadUInt32(), reader.ReadList(Codecs.Int32), reader.ReadList(Codecs.Int32), reader.ReadBool())
        {
            State = reader.Remaining > 0 ? MonStateReport.Decode(ref reader) : null,
        };
    }

    internal void Encode(WireWriter writer)
    {
        writer.WriteByte(Format);
        writer.WriteUInt32(MapEpoch);
        writer.WriteList(Unheard, Codecs.Int32);
        writer.WriteList(Unlinked, Codecs.Int32);
        writer.WriteBool(IsInMinority);
        State?.Encode(writer);
    }
}
