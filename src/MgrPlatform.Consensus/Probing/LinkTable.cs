using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Probing;

/// <summary>
/// Which links work in both directions. <see cref="PeerTracker"/> knows whom this member hears, and each peer reports whom it hears.
/// A peer that has sent no report yet is assumed to hear all peers. Only progress depends on this, never safety.
/// </summary>
internal sealed class LinkTable(MachineContext context)
{
    private readonly Dictionary<string, Link> _links = [];
    private TimeSpan? _connectedSince;

    /// <summary>The report that this member last sent.</summary>
    public LinkReport? Own { get; private set; }

    /// <summary>Whether a peer is in a quorum that does not include this member.</summary>
    public bool SeesQuorum => context.OtherRanks.Any(rank => ReportOf(rank)?.Quorum?.Ranks.Contains(context.Rank) == false);

    /// <summary>Whether this member and the peer can talk both ways.</summary>
    public bool IsLinked(int rank)
    {
        // A peer that has just started has not heard all peers yet, so its report counts only after a ping had time to arrive.
        return Find(rank) is { } link
            && (link.DeafSince is not { } since || context.Now - since <= context.Peers.Grace(AddressOf(rank)));
    }

    /// <summary>For how long the link has worked in both directions without an interruption.</summary>
    public TimeSpan Uptime(int rank) => Find(rank) is { DeafSince: null } link ? context.Now - link.UpSince : TimeSpan.Zero;

    public bool IsInMinority(int rank) => ReportOf(rank)?.IsInMinority == true;

    /// <summary>The current report of this member or of a peer that it hears, if there is one.</summary>
    public LinkReport? ReportOf(int rank)
    {
        var report = rank == context.Rank ? Own : Find(rank)?.Report;
        return report?.MapEpoch == context.Map.Epoch ? report : null;
    }

    /// <summary>Records that a peer is heard again. Its earlier report is outdated.</summary>
    public void OnReachable(string address)
    {
        _links[address] = new Link { UpSince = context.Now };
        Update();
    }

    public void OnReport(string address, LinkReport report)
    {
        if (!_links.TryGetValue(address, out var link))
        {
            return;
        }

        link.Report = report;
        if (report.MapEpoch == context.Map.Epoch && report.Unheard.Contains(context.Rank))
        {
            link.DeafSince ??= context.Now;
        }
        else if (link.DeafSince is not null)
        {
            link.DeafSince = null;
            link.UpSince = context.Now;
            Update();
        }
    }

    /// <summary>
    /// Computes this member's report, and sends it at once if it has changed. It then arrives before any later proposal, so that two
    /// candidates agree on which of them is in a minority.
    /// </summary>
    public void Update()
    {
        var unlinked = context.OtherRanks.Where(rank => !IsLinked(rank)).ToList();
        var reach = context.Map.Members.Count - unlinked.Count;

        // Links come up one at a time after a start or an outage. A member must not lose its claim to lead during that moment.
        _connectedSince = reach > 1 ? _connectedSince ?? context.Now : null;
        var isSettled = context.Now - _connectedSince > context.Options.PingGrace * context.Peers.TimeoutFactor;

        var unheard = unlinked.FindAll(rank => Find(rank) is null);
        var report = new LinkReport(context.Map.Epoch, unheard, unlinked, IsInMinority: isSettled && reach < context.Map.Majority)
        {
            Disk = context.Disks.Report(unlinked),
            Quorum = context.Quorum,
        };
        if (report == Own)
        {
            return;
        }

        Own = report;
        foreach (var rank in context.OtherRanks.Except(unheard))
        {
            context.Send(rank, new PingMessage(context.Now, PingKind.LinksChanged) { Links = report });
        }

        context.RemoveFormerMembers(_links);
    }

    private string AddressOf(int rank) => context.Map.Members[rank].Address;

    /// <summary>Returns null unless this member hears the peer.</summary>
    private Link? Find(int rank) =>
        context.Map.Members.ElementAtOrDefault(rank) is { } peer && context.Peers.IsReachable(peer.Address, context.Now)
            ? _links.GetValueOrDefault(peer.Address)
            : null;

    private sealed class Link
    {
        public TimeSpan UpSince { get; set; }

        /// <summary>Since when the peer reports that it does not hear this member.</summary>
        public TimeSpan? DeafSince { get; set; }

        public LinkReport? Report { get; set; }
    }
}
