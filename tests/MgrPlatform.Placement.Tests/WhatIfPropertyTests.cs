using System.Text.Json;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.PluginSdk.Placement;
using MgrPlatform.TestKit.Ceph;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Placement.Tests;

/// <summary>Predicts random changes of random clusters, makes them with real commands, and compares.</summary>
public sealed class WhatIfPropertyTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("tier", "slow")]
    public Task A_what_if_equals_the_map_that_the_monitors_produce() => RunSeedsAsync(2);

    [Fact]
    [Trait("matrix", "full")]
    public Task A_what_if_equals_the_map_that_the_monitors_produce_for_many_seeds() => RunSeedsAsync(30);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task A_what_if_equals_the_map_that_ceph_mon_produces(CephRelease release)
    {
        var obstacle = CephInstallation.Of(release).FindObstacle();
        Assert.SkipWhen(obstacle is not null, obstacle ?? "");
        var plan = new ClusterPlan(release)
        {
            Osds = 0, HasFileSystem = false, HasManager = false, Options = "paxos_propose_interval = 0.001\npaxos_min_wait = 0.001",
        };
        await using var ceph = await RealCluster.StartAsync(plan, Token);
        var configuration = CephConfiguration.Load(new CephConfigurationSource { Path = ceph.Conf });
        await using var client = await ClusterClient.ConnectAsync(configuration, CephRun.Limit, NullLoggerFactory.Instance, Token);

        await RunAsync(TestSeed.Choose(), 80, (command, input) => client.Monitors.CommandAsync(command, input, CephRun.Limit, Token));
    }

    private static async Task RunSeedsAsync(int count)
    {
        foreach (var seed in Enumerable.Range(TestSeed.Choose(), count))
        {
            var monitors = new TestQuorum(1).Start();
            var client = monitors.Connect("a");
            await RunAsync(seed, 20, (command, input) =>
            {
                var transaction = client.Ask(JsonElement.Parse(command), input);
                monitors.Until(() => client.Reply(transaction) is not null);
                var reply = client.Reply(transaction)!;
                return Task.FromResult(new CommandResult(reply.Result, reply.Data, reply.Status));
            });
        }
    }

    private static async Task RunAsync(int seed, int rounds, Func<string, byte[], Task<CommandResult>> send)
    {
        var random = new Random(seed);
        var cluster = new RandomCluster(random, send);
        await cluster.CreateAsync();
        var model = await ModelChannel.LoadAsync(await cluster.ReadMapAsync());
        var (commands, dropped) = (0, 0);
        for (var round = 0; round < rounds; round++)
        {
            await CompareLocalCheckAsync(model, random, seed);
            var onlyMoves = round % 2 == 0;
            var change = onlyMoves ? new PlacementChange { Mapped = LegalMoves(model, random) } : AnyChange(model, cluster, random);
            var predicted = await model.WhatIfAsync(change, Token);
            Assert.False(onlyMoves && predicted.Refused.Count > 0, $"seed {seed}: {string.Join(", ", predicted.Refused)}");

            await ApplyAsync(cluster, change, predicted);

            var next = await ModelChannel.LoadAsync(await cluster.ReadMapAsync());
            foreach (var (before, after) in model.Pgs.Zip(next.Pgs))
            {
                var expected = predicted.Mapped.GetValueOrDefault(before.Id, before.Mapped);
                var where = $"seed {seed}, round {round}, PG {after.Id}, rule {after.Pool.Rule}, CRUSH {Text(after.Crush)}";
                Assert.True(expected.SequenceEqual(after.Mapped), $"{where}: predicted {Text(expected)}, got {Text(after.Mapped)}");
                if (change.Mapped.TryGetValue(after.Id, out var wanted) && !predicted.Refused.ContainsKey(after.Id))
                {
                    Assert.True(wanted.Order().SequenceEqual(after.Mapped.Order()), $"{where}: wanted {Text(wanted)}");
                }
            }

            commands += predicted.Commands.Count;
            dropped += predicted.DroppedUpmaps.Count;
            model = next;
        }

        Assert.True(commands > rounds && dropped > 0, $"seed {seed} tested too little: {commands} commands, {dropped} dropped upmaps");
    }

    /// <summary>The host accepts the single moves that the SDK allows, and beyond those only a return to CRUSH's own result.</summary>
    private static async Task CompareLocalCheckAsync(PlacementModel model, Random random, int seed)
    {
        var moves = model.Pgs
            .Select(pg => (Pg: pg, Position: random.Next(pg.Mapped.Length), Osd: random.Next(model.Osds.Count)))
            .Where(static move => move.Pg.Mapped[move.Position] != move.Osd)
            .ToList();
        var mapped = moves.ToDictionary(
            static move => move.Pg.Id, static move => (IReadOnlyList<int>)move.Pg.Mapped.SetItem(move.Position, move.Osd));

        var result = await model.WhatIfAsync(new PlacementChange { Mapped = mapped }, Token);

        foreach (var (pg, position, osd) in moves.Where(move => mapped[move.Pg.Id].Except(move.Pg.Crush).Any()))
        {
            var refusal = result.Refused.GetValueOrDefault(pg.Id);
            Assert.True(
                pg.CanMove(position, osd) == (refusal is null),
                $"seed {seed}, rule {pg.Pool.Rule}, {Text(pg.Mapped)} to {Text(mapped[pg.Id])}: {refusal ?? "accepted"}");
        }
    }

    private static Dictionary<string, IReadOnlyList<int>> LegalMoves(PlacementModel model, Random random)
    {
        Dictionary<string, IReadOnlyList<int>> wanted = [];
        foreach (var pg in random.GetItems<PlacementPg>([.. model.Pgs], 12))
        {
            int[] osds = [.. pg.Mapped];
            for (var left = random.Next(1, 6); left > 0; left--)
            {
                // OSDs that CRUSH chose are preferred, because they lead to chains and to removed pairs.
                var position = random.Next(osds.Length);
                var targets = pg.Targets(position, osds).OrderBy(osd => random.Next(pg.Crush.Contains(osd) ? 10 : 100));
                osds[position] = targets.FirstOrDefault(osds[position]);
            }

            wanted[pg.Id] = osds;
        }

        return wanted;
    }

    private static PlacementChange AnyChange(PlacementModel model, RandomCluster cluster, Random random)
    {
        var reweighted = model.Osds.Values.FirstOrDefault(static osd => !osd.IsIn)?.Id ?? random.Next(model.Osds.Count);
        var pools = random.GetItems<PlacementPool>([.. model.Pools.Values], random.Next(2));
        return new PlacementChange
        {
            Out = random.GetItems<int>([.. model.Osds.Keys], random.Next(3)),
            Reweights = new Dictionary<int, double> { [reweighted] = random.Next(3, 10) / 10.0 },
            Rules = pools.ToDictionary(static pool => pool.Name, pool => cluster.PickRule(pool.IsErasure)),
            Mapped = LegalMoves(model, random),
        };
    }

    private static async Task ApplyAsync(RandomCluster cluster, PlacementChange change, WhatIfResult predicted)
    {
        if (change.Out.Count > 0)
        {
            await cluster.RunAsync(new { prefix = "osd out", ids = change.Out.Select(static id => $"{id}") });
        }

        object[] commands =
        [
            .. change.Reweights.Select(static osd => new { prefix = "osd reweight", id = osd.Key, weight = osd.Value }),
            .. change.Rules.Select(static pool => new { prefix = "osd pool set", pool = pool.Key, var = "crush_rule", val = pool.Value }),
            .. predicted.Commands,
        ];
        foreach (var command in commands)
        {
            await cluster.RunAsync(command);
        }
    }

    private static string Text(IEnumerable<int> osds) => $"[{string.Join(',', osds)}]";
}
