using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger;

/// <summary>How an endpoint handles incoming connections.</summary>
/// <param name="Authenticator">
/// Creates the authenticator for each connection. It runs on that connection's loop, so key lookups must be thread-safe. Return
/// null if clients cannot be verified at the moment. The connection is then closed without a reply, because a client treats a
/// rejection as final but retries after a closed socket.
/// </param>
/// <param name="PolicyFor">Returns the policy for the entity type that the client declares.</param>
/// <param name="Handler">Receives the events of all accepted connections.</param>
public sealed record AcceptOptions(
    Func<IServerAuthenticator?> Authenticator, Func<EntityType, PeerPolicy> PolicyFor, IPeerHandler Handler);
