namespace MgrPlatform.Messenger.Auth;

/// <summary>The client's next action after a step of authentication.</summary>
public closed record ClientAuthStep
{
    /// <summary>Send this payload and wait for the server's reply.</summary>
    public sealed record Send(byte[] Payload) : ClientAuthStep;

    public sealed record Established(AuthResult Result) : ClientAuthStep;

    /// <summary>The server could not prove its identity, or it has a different key for this client.</summary>
    public sealed record Failed(string Reason) : ClientAuthStep;
}
