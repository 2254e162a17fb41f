namespace MgrPlatform.Consensus.Messages;

/// <summary>MMonPing. Every member sends pings to every other member.</summary>
public sealed record PingMessage(TimeSpan Stamp, PingKind Kind = PingKind.Alive) : QuorumMessage
{
    public LinkReport? Links { get; init; }
}
