using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MgrPlatform.Integration.Tests.Quorum;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Integration.Tests.BadPeers;

/// <summary>Three monitors for all tests here, and what must hold whatever bad peers do to them.</summary>
public sealed class Siege : IAsyncLifetime
{
    private const int Members = 3;
    private const int WritesAfter = 20;

    // Between two lines of one kind, however often it happens.
    private const double SecondsBetweenLines = 10;
    private const int Attempts = 6;
    private RealCluster? _cluster;

    internal RealCluster Cluster => _cluster!;

    internal MgrpMonitors Monitors => Cluster.Monitors;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await MonitorCluster.StartAsync(Members);

        // A peon of a new cluster closes connections until it has the keys. A real client then retries, but a bad peer does not.
        foreach (var name in Monitors.Names)
        {
            await using var client = await _cluster.ConnectAsync(name);
            await EpochAsync(client);
        }
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>
    /// An honest client writes all the while, and sees no error; there is no election; and every monitor logs what happens, but no more
    /// often than every ten seconds.
    /// </summary>
    /// <param name="attacked">The monitor whose log must have the line; null when none has to.</param>
    /// <param name="line">A part of it.</param>
    internal async Task<SiegeReport> WithstandAsync(string? attacked, string line, Func<Task> attack)
    {
        await using var client = await Cluster.ConnectAsync("a");
        var epoch = await EpochAsync(client);
        var logged = Monitors.Names.Select(name => Monitors.Logged(name, line)).ToList();
        var memory = Monitors.Names.Select(Cluster.Memory).ToList();
        var watch = Stopwatch.StartNew();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var work = new HonestWork();
        var writing = work.RunAsync(client, end.Token);
        try
        {
            await attack();
            var soFar = work.Writes;
            await Eventually.SeeAsync(() => work.Writes, writes => writes >= soFar + WritesAfter, "an honest client writes", Token);
            if (attacked is not null)
            {
                // Soon after another test's line of this kind there is none for this attack, so it comes again.
                var before = logged[Monitors.Names.ToList().IndexOf(attacked)];
                for (var attempt = 1; !await HasLoggedAsync(attacked, line, before); attempt++)
                {
                    Assert.True(attempt < Attempts, $"mon.{attacked} does not log '{line}'; the log is\n{Cluster.Log}");
                    await attack();
                }
            }
        }
        finally
        {
            await end.CancelAsync();
            await writing;
        }

        var now = await EpochAsync(client);
        Assert.True(epoch == now, $"no election: epoch {epoch} became {now}:\n{Cluster.Log}");
        for (var i = 0; i < Members; i++)
        {
            var lines = Monitors.Logged(Monitors.Names[i], line) - logged[i];
            Assert.True(
                lines <= 1 + (watch.Elapsed.TotalSeconds / SecondsBetweenLines),
                $"mon.{Monitors.Names[i]} says '{line}' {lines} times in {watch.Elapsed}:\n{Cluster.Log}");
        }

        return new SiegeReport(
            watch.Elapsed, work.Writes, work.MaxWait, Monitors.Names.Select((name, i) => Cluster.Memory(name) - memory[i]).Max());
    }

    /// <summary>Whether it logs one more line of a kind before the next may come.</summary>
    private async Task<bool> HasLoggedAsync(string name, string line, int before)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < SecondsBetweenLines; await timer.WaitForNextTickAsync(Token))
        {
            if (Monitors.Logged(name, line) > before)
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<long> EpochAsync(QuorumClient client) =>
        JsonElement.Parse(await client.DoAsync("quorum_status")).GetProperty("election_epoch").GetInt64();
}
