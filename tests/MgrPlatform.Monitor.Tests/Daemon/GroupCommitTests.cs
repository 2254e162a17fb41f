using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class GroupCommitTests : ILoopPressure
{
    bool ILoopPressure.IsStepOverdue => false;

    bool ILoopPressure.HasMonitorInputs => false;

    // The queue never empties, so only the tick can make the proposal.
    bool ILoopPressure.HasClientInputs => true;

    bool ILoopPressure.IsCongested(long connection) => false;

    [Fact]
    public void Writes_that_are_queued_together_share_one_commit()
    {
        var cluster = new TestQuorum(1).Start();
        var client = cluster.Connect("a");
        cluster.Pass(TimeSpan.FromSeconds(5));
        var before = LastCommitted();
        cluster.Leader.Core.Pressure = this;

        var asked = Enumerable.Range(0, 32).Select(i => client.Ask(new { prefix = "config-key set", key = $"k{i}", val = "v" })).ToList();
        cluster.Until(() => asked.TrueForAll(id => client.Reply(id) is { Result: 0 }));

        Assert.Equal(before + 1, LastCommitted());

        ulong LastCommitted() => cluster.Leader.Store.GetNumber(StoreKeys.Paxos, StoreKeys.LastCommitted);
    }
}
