using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger;

/// <summary>Why a connection was closed.</summary>
/// <param name="Text">A description for logs and error messages.</param>
/// <param name="BadMethod">The server's reply if it rejected authentication. Its <c>Result</c> is a negative errno.</param>
public sealed record CloseReason(CloseKind Kind, string Text, AuthBadMethod? BadMethod = null)
{
    public override string ToString() => $"{Kind}: {Text}";
}
