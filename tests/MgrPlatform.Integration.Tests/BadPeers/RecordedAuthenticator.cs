using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Integration.Tests.BadPeers;

/// <summary>Lets another one log in, and keeps what it said: what anybody sees who listens to the wire.</summary>
internal sealed class RecordedAuthenticator(IClientAuthenticator inner) : IClientAuthenticator
{
    private readonly List<byte[]> _said = [];

    public AuthMethod Method => inner.Method;

    public byte[] Begin() => Keep(inner.Begin());

    public ClientAuthStep Continue(byte[] payload)
    {
        var reply = inner.Continue(payload);
        if (reply is ClientAuthStep.Send send)
        {
            Keep(send.Payload);
        }

        return reply;
    }

    public ClientAuthStep Finish(AuthDone done) => inner.Finish(done);

    /// <summary>Says the same once more, whatever it is asked.</summary>
    public IClientAuthenticator Again() => new Replay(Method, _said);

    private byte[] Keep(byte[] said)
    {
        _said.Add(said);
        return said;
    }

    private sealed class Replay(AuthMethod method, IReadOnlyList<byte[]> said) : IClientAuthenticator
    {
        private int _next = 1;

        public AuthMethod Method => method;

        public byte[] Begin() => said[0];

        public ClientAuthStep Continue(byte[] payload) => _next < said.Count
            ? new ClientAuthStep.Send(said[_next++])
            : new ClientAuthStep.Failed("there is no more on the record");

        public ClientAuthStep Finish(AuthDone done) => new ClientAuthStep.Failed("it was let in with what another one had said");
    }
}
