namespace MgrPlatform.Consensus.Probing;

/// <summary>
/// Finds pairs of running members that cannot talk both ways. Every member keeps this list, so that a new leader can report it at once.
/// </summary>
internal sealed class BrokenLinks(MachineContext context)
{
    // The default of Ceph's mon_netsplit_grace_period.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(9);

    // The peers of a monitor notice its start or its stop at slightly different times, which looks like a short outage of a link.
    private static readonly TimeSpan ShortestOutage = TimeSpan.FromSeconds(1);

    private readonly List<Link> _links = [];

    /// <summary>The names at both ends of each link that has been down or flapping for longer than the grace period.</summary>
    public IEnumerable<(string One, string Other)> Lasting =>
        _links.Where(static link => link.LastDown - link.FirstDown > Grace).Select(static link => link.Ends).Order();

    public void Update()
    {
        var down = FindDown();
        _links.AddRange([.. down.Except(_links.Select(static link => link.Ends)).Select(static ends => new Link(ends))]);
        foreach (var link in _links)
        {
            link.DownSince = down.Contains(link.Ends) ? link.DownSince ?? context.Now : null;
            if (context.Now - link.DownSince >= ShortestOutage)
            {
                link.FirstDown ??= link.DownSince;
                link.LastDown = context.Now;
            }
        }

        // A link counts as repaired after the time for which a leader also watches it before it trusts it.
        _links.RemoveAll(link => link.DownSince is null && context.Now - link.LastDown > context.Options.Probation);
    }

    private List<(string One, string Other)> FindDown()
    {
        var members = context.Map.Members;
        var unheard = members.Select((_, rank) => context.Links.ReportOf(rank)?.Unheard).ToList();
        bool Misses(int receiver, int sender) => unheard[receiver]?.Contains(sender) == true;

        // A member with a failing disk is silent during long syncs, which says nothing about its links.
        bool IsRunning(int rank) => !context.Disks.IsFailing(rank) && unheard.Exists(ranks => ranks?.Contains(rank) == false);

        List<(string One, string Other)> found = [];
        for (var one = 0; one < members.Count; one++)
        {
            for (var other = one + 1; other < members.Count; other++)
            {
                if ((Misses(one, other) || Misses(other, one)) && IsRunning(one) && IsRunning(other))
                {
                    found.Add((members[one].Name, members[other].Name));
                }
            }
        }

        return found;
    }

    private sealed class Link((string One, string Other) ends)
    {
        public (string One, string Other) Ends { get; } = ends;

        /// <summary>The start of the current outage, or null while the link works.</summary>
        public TimeSpan? DownSince { get; set; }

        public TimeSpan? FirstDown { get; set; }

        public TimeSpan LastDown { get; set; }
    }
}
