using System.Buffers;
using MgrPlatform.Messenger.Auth;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>The accepting side of msgr v1 or v2; see <see cref="ServerMachine"/>.</summary>
internal interface IServerMachine : ILinkMachine
{
    AuthenticatedPeer? Client { get; }

    PeerPolicy Policy { get; }

    void ApplyDecision(SessionDecision decision, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects);
}
