using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Auth;

/// <summary>The result of authentication, which both sides share.</summary>
/// <param name="SessionKey">The key that signs the handshake, or null without cephx.</param>
/// <param name="Secret">The key material for secure mode. Empty in crc mode.</param>
public sealed record AuthResult(ulong GlobalId, ConnectionMode Mode, CephxKey? SessionKey, ConnectionSecret Secret);
