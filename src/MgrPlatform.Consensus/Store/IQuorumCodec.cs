using MgrPlatform.Consensus.Members;

namespace MgrPlatform.Consensus.Store;

/// <summary>
/// The encodings that the driver supplies, because this project does not know the wire format. The decoders return false for
/// invalid input and never throw.
/// </summary>
public interface IQuorumCodec
{
    /// <summary>Encodes a number as Ceph stores it: 8 bytes, little-endian.</summary>
    byte[] EncodeNumber(ulong number);

    bool TryDecodeNumber(byte[] bytes, out ulong number);

    byte[] Encode(StoreTransaction transaction);

    bool TryDecode(byte[] bytes, out StoreTransaction transaction);

    bool TryDecodeMap(byte[] bytes, out QuorumMap map);
}
