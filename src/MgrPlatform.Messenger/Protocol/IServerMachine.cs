using System.Buffers;
using MgrPlatform.Messenger.Auth;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>The end that has accepted, in either version; see <see cref="ServerMachine"/>.</summary>
internal interface IServerMachine : ILinkMachine
{
    AuthenticatedPeer? Client { get; }

    PeerPolicy Policy { get; }

    void Reply(SessionDecision decision, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects);
}
