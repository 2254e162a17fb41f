using System.Buffers;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>What a link asks of either version of the protocol; <see cref="ConnectionMachine"/> says what each member does.</summary>
internal interface ILinkMachine : IDisposable
{
    Session? Session { get; }

    void Start(IBufferWriter<byte> output);

    bool Receive(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects);

    bool Send(IBufferWriter<byte> output, int budget);

    bool WriteOwedAcknowledgement(IBufferWriter<byte> output);

    void AskKeepalive(UTime now, IBufferWriter<byte> output);
}
