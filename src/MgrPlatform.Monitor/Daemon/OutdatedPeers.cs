using MgrPlatform.Consensus.Messages;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Messages.Quorum;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// Keeps monitors of unsupported mgrp releases out of elections, and so out of the quorum. Only election messages name their sender's
/// version. Probes and pings still pass, so that an upgraded peer can call an election.
/// </summary>
internal sealed class OutdatedPeers
{
    public static readonly Version OldestSupported = new(0, 11, 0);

    private readonly HashSet<string> _outdated = [];

    public static Version? VersionOf(MMonElection message) =>
        Version.TryParse(message.Metadata.GetValueOrDefault(MonitorMetadata.ProductVersion), out var version) ? version : null;

    /// <summary>The warning about a peer whose message was not accepted.</summary>
    public static string Describe(string peer, MMonElection message)
    {
        var release = VersionOf(message) is { } version ? $"mgrp {version}" : "an early release of mgrp";
        return $"{peer} runs {release}, which is too old to share a quorum with this monitor. Upgrade all monitors to "
            + $"{OldestSupported} first, or stop all monitors and start them with mgrp {MonitorVersion.Product}";
    }

    /// <summary>Returns false if the message must not reach the quorum state machine.</summary>
    /// <param name="isMember">Whether the sender is in the monmap. Only members are remembered, which bounds their number.</param>
    public bool Accepts(string address, MMonElection message, bool isMember)
    {
        if (VersionOf(message) >= OldestSupported)
        {
            Forget(address);
            return true;
        }

        if (isMember)
        {
            _outdated.Add(address);
        }

        return false;
    }

    /// <summary>Call when the peer's connection is lost, because it may return with another version.</summary>
    public void Forget(string address) => _outdated.Remove(address);

    /// <summary>Each proposal would interrupt a working quorum of outdated monitors with an election.</summary>
    public bool MaySend(string address, QuorumMessage message) => message is not ElectionMessage || !_outdated.Contains(address);
}
