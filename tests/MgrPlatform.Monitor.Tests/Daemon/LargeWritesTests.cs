using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>
/// Much at once goes to the quorum in pieces: one piece of tens of megabytes would keep the members silent until they elect.
/// </summary>
public sealed class LargeWritesTests
{
    private const int ValueSize = 60_000;
    private const int WritesPerClient = 60;

    [Fact]
    public void Many_large_writes_are_split_across_proposals_and_all_complete()
    {
        var cluster = new TestQuorum(3).Start();
        var clients = cluster.Monitors.Keys.Select(name => cluster.Connect(name)).ToList();
        var asked = clients.SelectMany((client, index) => Enumerable.Range(0, WritesPerClient).Select(number => (
            Client: client,
            Transaction: client.Ask(Write($"{index}/{number}", ValueSize))))).ToList();

        cluster.Until(() => asked.All(static ask => ask.Client.Reply(ask.Transaction) is not null));

        Assert.All(asked, static ask => Assert.Equal(0, ask.Client.Reply(ask.Transaction)!.Result));
        // A value is written twice: where it is read, and in the change that subscribers are sent.
        Assert.InRange(Largest(cluster), 10 * ValueSize, 2 * ((1024 * 1024) + (2 * ValueSize)));
        Assert.Equal(ValueSize, clients[0].Run("config-key get", "key", $"2/{WritesPerClient - 1}").Output.Length);
    }

    [Fact]
    public void A_long_log_line_is_truncated_whatever_its_source()
    {
        var cluster = new TestQuorum(3).Start();
        var client = cluster.Connect("b");
        var longLine = new string('x', 1_000_000);

        Assert.Equal(0, client.Run(new Dictionary<string, object> { ["prefix"] = "log", ["logtext"] = new[] { longLine } }).Code);
        cluster.Pass(TimeSpan.FromSeconds(3));

        var lines = client.Run("log last", "level", "debug", "channel", "*").Output.Split('\n');
        Assert.Contains(lines, static line => line.Contains(new string('x', 60_000), StringComparison.Ordinal));
        Assert.All(lines, static line => Assert.InRange(line.Length, 0, 70_000));
    }

    private static Dictionary<string, object> Write(string key, int size) =>
        new() { ["prefix"] = "config-key set", ["key"] = key, ["val"] = new string('v', size) };

    /// <summary>Of the values that the leader has brought to the quorum.</summary>
    private static int Largest(TestQuorum cluster) => cluster.Leader.Store.Read("paxos").Max(static entry => entry.Value.Length);
}
