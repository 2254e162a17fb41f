using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Cephx;

/// <summary>
/// A monitor's reply to a request for a service's rotating keys. The request consists only of its <see cref="RequestType"/>.
/// </summary>
/// <param name="Status">Zero, or a negative errno, in which case there are no keys.</param>
/// <param name="SealedKeys">The <see cref="RotatingKeys"/>, encrypted with the daemon's secret key.</param>
public sealed record RotatingKeysReply(int Status, byte[] SealedKeys) : IWireType<RotatingKeysReply>
{
    public static RotatingKeysReply Decode(ref WireReader reader)
    {
        var type = (RequestType)reader.ReadUInt16();
        if (type != RequestType.RotatingKeys)
        {
            throw new WireFormatException($"unexpected cephx reply type {(ushort)type:x}; expected rotating keys", reader.Position);
        }

        var status = reader.ReadInt32();
        var sealedKeys = reader.AtEnd ? [] : reader.ReadBlob();
        return new RotatingKeysReply(status, sealedKeys);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt16((ushort)RequestType.RotatingKeys);
        writer.WriteInt32(Status);
        if (SealedKeys.Length > 0)
        {
            writer.WriteBlob(SealedKeys);
        }
    }
}
