using MgrPlatform.Simulation.Scheduling;

namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>Faults that stay in place while the quorum must make progress.</summary>
/// <param name="Cuts">The directions in which no message passes, by rank.</param>
public sealed record Scenario(ClusterLayout Layout, IReadOnlyList<(int From, int To)> Cuts)
{
    public Instability Instability { get; init; }

    /// <summary>The unstable monitor, or one end of the flapping link.</summary>
    public int Victim { get; init; }

    /// <summary>The other end of the flapping link.</summary>
    public int Peer { get; init; }

    public IReadOnlyList<BadDisk> BadDisks { get; init; } = [];

    /// <summary>Whether a monitor can always talk both ways with a majority. A disallowed one counts, as it leads if it must.</summary>
    public bool AllowsQuorum => Ranks.Any(rank => ReachesMajority(rank, Ranks));

    private IEnumerable<int> Ranks => Enumerable.Range(0, Layout.Size);

    /// <summary>Every pattern of one-way cuts for three monitors and of two-way cuts for five, with each election strategy.</summary>
    public static IReadOnlyList<Scenario> EnumerateCuts()
    {
        List<Scenario> all = [];
        foreach (var prefersConnected in (bool[])[false, true])
        {
            foreach (var disallowed in Subsets(["a", "b", "c"]).Where(static names => names.Count < 3))
            {
                var layout = new ClusterLayout(3, prefersConnected, disallowed);
                all.AddRange(Subsets(BothWays(Links(3))).Select(cuts => new Scenario(layout, cuts)));
            }

            foreach (var disallowed in (string[][])[[], ["e"], ["a", "c"]])
            {
                var layout = new ClusterLayout(5, prefersConnected, disallowed);
                all.AddRange(Subsets(Links(5)).Select(links => new Scenario(layout, BothWays(links))));
            }
        }

        return all;
    }

    /// <summary>Draws one instability and some cuts that together still allow a quorum.</summary>
    public static Scenario DrawUnstable(ulong seed)
    {
        var random = new Randomness(seed).Fork();
        while (true)
        {
            var layout = DrawLayout(random);
            var size = layout.Size;
            var cutChance = random.Pick([0, 0.1, 0.25]);
            var victim = random.Below(size);
            var scenario = new Scenario(layout, [.. BothWays(Links(size)).Where(_ => random.Chance(cutChance))])
            {
                Instability = random.Pick([Instability.FlappingLink, Instability.RestartLoop, Instability.FullDisk]),
                Victim = victim,
                Peer = (victim + 1 + random.Below(size - 1)) % size,
            };
            if (scenario.AllowsQuorum)
            {
                return scenario;
            }
        }
    }

    /// <summary>Draws bad disks for a minority, and some cuts that leave a majority with good disks and links.</summary>
    public static Scenario DrawBadDisks(ulong seed)
    {
        var random = new Randomness(seed).Fork();
        while (true)
        {
            var layout = DrawLayout(random);
            var cutChance = random.Pick([0, 0, 0, 0.15]);
            var draws = Enumerable.Range(0, 1 + random.Below((layout.Size - 1) / 2));
            var bad = draws.Select(_ => random.Chance(0.3) ? 0 : random.Below(layout.Size)).Distinct().ToList();
            var scenario = new Scenario(layout, [.. BothWays(Links(layout.Size)).Where(_ => random.Chance(cutChance))])
            {
                BadDisks = [.. bad.Select(rank => BadDisk.Draw(rank, random))],
            };
            var good = scenario.Ranks.Except(bad).ToList();
            if (good.Exists(rank => scenario.ReachesMajority(rank, good)))
            {
                return scenario;
            }
        }
    }

    public bool ReachesMajority(int rank, IEnumerable<int> among) => among.Count(other => AreLinked(rank, other)) > Layout.Size / 2;

    /// <summary>Whether the two monitors can talk both ways at all times.</summary>
    public bool AreLinked(int one, int other) => Passes(one, other) && Passes(other, one);

    public override string ToString()
    {
        var cuts = string.Join(' ', Cuts.Select(static cut => $"{ClusterLayout.NameOf(cut.From)}>{ClusterLayout.NameOf(cut.To)}"));
        var unstable = Instability switch
        {
            Instability.None => "",
            Instability.FlappingLink => $", {Instability} {ClusterLayout.NameOf(Victim)}-{ClusterLayout.NameOf(Peer)}",
            _ => $", {Instability} {ClusterLayout.NameOf(Victim)}",
        };
        return $"{Layout}, cuts [{cuts}]{unstable}{string.Concat(BadDisks.Select(static disk => $", disk {disk}"))}";
    }

    private static ClusterLayout DrawLayout(Randomness random)
    {
        var size = random.Pick([3, 3, 4, 5, 5, 7]);
        var disallowed = Enumerable.Range(0, size).Where(_ => random.Chance(0.15)).Take(size - 1).Select(ClusterLayout.NameOf);
        return new ClusterLayout(size, random.Chance(0.5), [.. disallowed]);
    }

    private bool Passes(int from, int to) => !Cuts.Contains((from, to)) && Instability switch
    {
        Instability.None => true,
        Instability.FlappingLink => (from, to) != (Victim, Peer),
        _ => from != Victim,
    };

    private static List<(int From, int To)> Links(int size) =>
        [.. Enumerable.Range(0, size).SelectMany(static higher => Enumerable.Range(0, higher).Select(lower => (lower, higher)))];

    private static List<(int From, int To)> BothWays(List<(int From, int To)> links) =>
        [.. links.SelectMany(static link => new[] { link, (link.To, link.From) })];

    private static IEnumerable<List<T>> Subsets<T>(List<T> items) =>
        Enumerable.Range(0, 1 << items.Count).Select(mask => items.Where((_, index) => (mask & (1 << index)) != 0).ToList());
}
