using System.Buffers;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>
/// The operations that a link needs from a msgr v1 or v2 machine. They are documented on <see cref="ConnectionMachine"/>.
/// </summary>
internal interface ILinkMachine : IDisposable
{
    Session? Session { get; }

    void Start(IBufferWriter<byte> output);

    bool Receive(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects);

    bool Send(IBufferWriter<byte> output, int budget);

    bool WriteOwedAcknowledgement(IBufferWriter<byte> output);

    void SendKeepalive(UTime now, IBufferWriter<byte> output);
}
