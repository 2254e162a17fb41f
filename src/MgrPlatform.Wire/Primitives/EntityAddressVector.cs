using System.Buffers;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Primitives;

/// <summary>All addresses of one instance, the preferred one first.</summary>
public sealed record EntityAddressVector(IReadOnlyList<EntityAddress> Addresses) : IWireType<EntityAddressVector>
{
    private const byte LegacyMarker = 0;
    private const byte SingleMarker = 1;
    private const byte VectorMarker = 2;

    public static readonly EntityAddressVector Empty = new([]);

    public static int MinimumSize => 5;

    /// <summary>The first msgr2 address, the only kind that this project connects to.</summary>
    public EntityAddress? Msgr2 => Addresses.FirstOrDefault(static address => address.Type == EntityAddressType.Msgr2);

    /// <summary>The address that Ceph uses where only one fits: the first v1 address, or else the first address.</summary>
    public EntityAddress Legacy =>
        Addresses.FirstOrDefault(static address => address.Type == EntityAddressType.Legacy)
        ?? (Addresses.Count > 0 ? Addresses[0] : EntityAddress.None);

    public static EntityAddressVector Decode(ref WireReader reader)
    {
        var marker = reader.ReadByte();
        return marker switch
        {
            LegacyMarker => new EntityAddressVector([EntityAddress.DecodeLegacy(ref reader)]),
            SingleMarker => new EntityAddressVector([EntityAddress.DecodeBody(ref reader)]),
            VectorMarker => new EntityAddressVector(reader.ReadList<EntityAddress>()),
            _ => throw new WireFormatException($"unknown address list marker {marker}; expected 0, 1 or 2", reader.Position),
        };
    }

    public void Encode(WireWriter writer)
    {
        if (writer.Features.IsOldKernel())
        {
            Legacy.EncodeLegacy(writer);
            return;
        }

        writer.WriteByte(VectorMarker);
        writer.WriteList(Addresses);
    }

    public bool Equals(EntityAddressVector? other) => other is not null && Addresses.SequenceEqual(other.Addresses);

    public override int GetHashCode() => Addresses.Count == 0 ? 0 : Addresses[0].GetHashCode();

    /// <summary>As Ceph prints it: <c>[v2:127.0.0.1:6800/123,v1:127.0.0.1:6801/123]</c>, or the one address without brackets.</summary>
    public override string ToString() => Addresses.Count switch
    {
        0 => "",
        1 => Addresses[0].ToString(),
        _ => $"[{string.Join(',', Addresses)}]",
    };

    /// <summary>Writes the text of <see cref="ToString"/> as UTF-8.</summary>
    public void WriteText(IBufferWriter<byte> output)
    {
        var isList = Addresses.Count > 1;
        for (var index = 0; index < Addresses.Count; index++)
        {
            if (isList)
            {
                output.Write(index == 0 ? "["u8 : ","u8);
            }

            output.Advance(Addresses[index].Format(output.GetSpan(EntityAddress.MaxTextLength)));
        }

        if (isList)
        {
            output.Write("]"u8);
        }
    }
}
