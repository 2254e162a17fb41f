using System.Diagnostics;
using System.Globalization;
using MgrPlatform.Simulation.Checkers;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Integration.Tests.Quorum;

/// <summary>
/// Three monitors, writers, and somebody who kills and stops members at random. A short run by default, a longer one with
/// <c>MGRP_TESTS=full</c>, <c>MGRP_CHAOS_SECONDS=600</c> for any other, <c>MGRP_CHAOS_SEED</c> for the same order of faults again.
/// Only the full tier draws a new seed.
/// </summary>
public sealed class ChaosTests(ITestOutputHelper output)
{
    private const int Members = 3;
    private const int Clients = 6;
    private const int SharedKeys = 4;
    private const int ShortRun = 25;
    private const int LongRun = 180;
    private const int FixedSeed = 348; // Its first nine faults kill and stop one, two and all three members.

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task Random_monitor_kills_and_pauses_lose_no_acknowledged_write_and_fail_no_client()
    {
        var seed = Setting("MGRP_CHAOS_SEED") ?? (FullMatrix.IsOn ? Random.Shared.Next() : FixedSeed);
        var time = TimeSpan.FromSeconds(Setting("MGRP_CHAOS_SECONDS")
            ?? (FullMatrix.IsOn ? LongRun : ShortRun));
        output.WriteLine($"MGRP_CHAOS_SEED={seed}");
        await using var cluster = await MonitorCluster.StartAsync(Members);
        var history = new ChaosHistory();
        List<QuorumClient> clients = [];
        for (var i = 0; i < Clients; i++)
        {
            clients.Add(await cluster.ConnectAsync(cluster.Monitors.Names[i % Members]));
        }

        using var end = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var working = clients.Select((client, who) => WorkAsync(history, client, who, seed, end)).ToList();
        var faults = await DisturbAsync(cluster, new Random(seed), time);
        var soFar = history.Acknowledged;
        await cluster.Monitors.UntilQuorumAsync(cluster.Monitors.Names);
        await Eventually.SeeAsync(() => history.Acknowledged, count => count > soFar + Clients, "they write again", Token);
        await end.CancelAsync();
        await Task.WhenAll(working);

        foreach (var name in cluster.Monitors.Names)
        {
            await using var reader = await cluster.ConnectAsync(name);
            foreach (var key in Keys())
            {
                await history.GetAsync(Clients, reader, key, Token);
            }
        }

        output.WriteLine($"{faults.Count} faults, {history.Acknowledged} writes, {history.Entries.Count()} operations");
        var context = $"seed {seed}, faults:\n{string.Join('\n', faults)}\n{cluster.Log}";
        Assert.True(!history.Errors.Any(), $"{string.Join('\n', history.Errors)}\n{context}");
        var verdict = LinearizabilityChecker.Check(history.Entries);
        Assert.True(verdict is null, $"{verdict}\n{context}");
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }
    }

    /// <summary>Ends with the operation in which it is told to: what has begun is answered, however long it takes.</summary>
    private static async Task WorkAsync(ChaosHistory history, QuorumClient client, int who, int seed, CancellationTokenSource end)
    {
        var random = new Random(seed + who + 1);
        for (var i = 0; !end.IsCancellationRequested; i++)
        {
            var value = string.Create(CultureInfo.InvariantCulture, $"{who}-{i}");
            var shared = SharedKey(random.Next(SharedKeys));
            switch (random.Next(4))
            {
                case 0:
                    await history.SetAsync(who, client, shared, value, Token);
                    break;
                case 1:
                    await history.GetAsync(who, client, shared, Token);
                    break;
                case 2:
                    await history.GetAsync(who, client, OwnKey(random.Next(Clients)), Token);
                    break;
                default:
                    await history.SetAsync(who, client, OwnKey(who), value, Token);
                    break;
            }
        }
    }

    private static async Task<List<Fault>> DisturbAsync(RealCluster cluster, Random random, TimeSpan time)
    {
        List<Fault> faults = [];
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < time;)
        {
            var fault = Fault.Draw(random, cluster.Monitors.Names);
            faults.Add(fault);
            await Task.WhenAll(fault.Victims.Select(
                name => fault.IsKill ? cluster.Monitors.KillAsync(name) : cluster.Monitors.SignalAsync(name, "STOP")));
            await LaterAsync(fault.Length);
            foreach (var name in fault.Victims)
            {
                if (fault.IsKill)
                {
                    cluster.Monitors.Start(name);
                }
                else
                {
                    await cluster.Monitors.SignalAsync(name, "CONT");
                }
            }

            await LaterAsync(fault.Pause);
        }

        return faults;
    }

    /// <summary>The faults' own time: nothing is waited for here that could be seen.</summary>
    private static async Task LaterAsync(TimeSpan time)
    {
        using var timer = new PeriodicTimer(time + TimeSpan.FromMilliseconds(1));
        await timer.WaitForNextTickAsync(Token);
    }

    private static IEnumerable<string> Keys() => Enumerable.Range(0, Clients).Select(OwnKey)
        .Concat(Enumerable.Range(0, SharedKeys).Select(SharedKey));

    private static string SharedKey(int number) => string.Create(CultureInfo.InvariantCulture, $"chaos/shared/{number}");

    private static string OwnKey(int who) => string.Create(CultureInfo.InvariantCulture, $"chaos/own/{who}");

    private static int? Setting(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : null;
}
