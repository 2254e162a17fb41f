using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Auth;

/// <summary>Checks a client's auth method, selects a connection mode, and builds the rejection if either is unacceptable.</summary>
/// <param name="modes">The modes that the server accepts.</param>
public sealed class ModeChoice(AuthMethod method, IReadOnlyList<ConnectionMode> modes)
{
    private const int NotPermitted = -13;
    private const int NotSupported = -95;

    /// <summary>
    /// Selects the first of the client's modes that the server accepts. Returns null on success, or the rejection if the auth
    /// method or all modes are unacceptable.
    /// </summary>
    public ServerAuthStep.Refused? Refuse(AuthRequest request, out ConnectionMode mode)
    {
        mode = request.Modes.Select(static offered => (ConnectionMode)offered).FirstOrDefault(modes.Contains);
        if (request.Method != method)
        {
            return Refusal(request.Method, NotSupported, $"auth method {request.Method} offered, {method} required");
        }

        if (mode == ConnectionMode.Unknown)
        {
            return Refusal(request.Method, NotSupported, "no acceptable connection mode offered");
        }

        return null;
    }

    /// <summary>
    /// Rejects the client with EACCES. The client cannot distinguish a wrong key, an unknown entity and a disallowed key type.
    /// </summary>
    public ServerAuthStep.Refused Deny(string reason) => Refusal(method, NotPermitted, reason);

    private ServerAuthStep.Refused Refusal(AuthMethod asked, int result, string reason) =>
        new(new AuthBadMethod(asked, result, [(uint)method], [.. modes.Select(static mode => (uint)mode)]), reason);
}
