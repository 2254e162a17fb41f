using System.Net.Sockets;
using MgrPlatform.Messenger.Protocol;
using Microsoft.AspNetCore.Connections;

namespace MgrPlatform.Messenger.Connections;

/// <summary>Classifies the errors and refusals that end a link.</summary>
internal static class LinkFailures
{
    public static bool IsOfTransport(Exception error) =>
        error is IOException or SocketException or ConnectionAbortedException or ObjectDisposedException;

    public static CloseReason BrokenBy(Exception error) => new(CloseKind.Reset, $"the connection failed: {error.Message}");

    public static CloseKind KindOf(RefusalKind kind) => kind switch
    {
        RefusalKind.Authentication => CloseKind.AuthenticationRefused,
        RefusalKind.NotNow => CloseKind.NoCredentials,
        RefusalKind.Features => CloseKind.MissingFeatures,
        RefusalKind.WrongPeer => CloseKind.WrongPeer,
        _ => CloseKind.Replaced,
    };
}
