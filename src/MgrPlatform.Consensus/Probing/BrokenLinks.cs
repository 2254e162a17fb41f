namespace MgrPlatform.Consensus.Probing;

/// <summary>
/// Finds pairs of running members that cannot talk both ways. Every member keeps this list, so that a new leader can report it at once.
/// </summary>
internal sealed class BrokenLinks(MachineContext context)
{
    // The default of Ceph's mon_netsplit_grace_period. The peers of a monitor notice its start or its stop at different times.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(9);

    private List<(string One, string Other, TimeSpan Since)> _links = [];

    /// <summary>The names at both ends of each link that has been broken for longer than the grace period, in rank order.</summary>
    public IEnumerable<(string One, string Other)> Lasting =>
        _links.Where(link => context.Now - link.Since > Grace).Select(static link => (link.One, link.Other));

    public void Update()
    {
        var members = context.Map.Members;
        var unheard = members.Select((_, rank) => context.Links.ReportOf(rank)?.Unheard).ToList();
        bool Misses(int receiver, int sender) => unheard[receiver]?.Contains(sender) == true;
        bool IsRunning(int rank) => unheard.Exists(ranks => ranks?.Contains(rank) == false);

        List<(string One, string Other, TimeSpan Since)> found = [];
        for (var one = 0; one < members.Count; one++)
        {
            for (var other = one + 1; other < members.Count; other++)
            {
                if ((Misses(one, other) || Misses(other, one)) && IsRunning(one) && IsRunning(other))
                {
                    found.Add(WithStart(members[one].Name, members[other].Name));
                }
            }
        }

        _links = found;
    }

    private (string One, string Other, TimeSpan Since) WithStart(string one, string other) =>
        _links.FirstOrDefault(link => link.One == one && link.Other == other, (One: one, Other: other, Since: context.Now));
}
