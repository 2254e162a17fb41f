using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Client.Monitors;

/// <summary>Wraps an authenticator to capture the global ID and tickets, which the connection does not expose.</summary>
internal sealed class LoginAuthenticator(IClientAuthenticator inner) : IClientAuthenticator
{
    public AuthMethod Method => inner.Method;

    /// <summary>The global ID, or zero until the monitor has accepted the client.</summary>
    public ulong GlobalId { get; private set; }

    public ClientTickets? Tickets => (inner as CephxMonitorAuthenticator)?.Tickets;

    public byte[] Begin() => inner.Begin();

    public ClientAuthStep Continue(byte[] payload) => inner.Continue(payload);

    public ClientAuthStep Finish(AuthDone done)
    {
        var step = inner.Finish(done);
        if (step is ClientAuthStep.Established established)
        {
            GlobalId = established.Result.GlobalId;
        }

        return step;
    }
}
