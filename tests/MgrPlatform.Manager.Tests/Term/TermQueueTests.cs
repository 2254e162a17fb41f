using System.Text;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Term;
using MgrPlatform.Manager.Tests.Backend;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Manager.Tests.Term;

public sealed class TermQueueTests
{
    private readonly InputQueue<TermInput> _queue = TermQueue.Create();

    [Fact]
    public async Task A_loop_that_keeps_up_sees_every_epoch_in_order()
    {
        for (var epoch = 1U; epoch <= 100; epoch++)
        {
            PostMap(epoch);
        }

        var epochs = (await DrainAsync()).OfType<TermInput.FromMonitor>()
            .Select(static told => ((MonitorEvent.MgrMapChanged)told.What).Map.Epoch);

        Assert.Equal(Enumerable.Range(1, 100).Select(static epoch => (uint)epoch), epochs);
    }

    [Fact]
    public async Task A_loop_that_is_far_behind_gets_the_newest_map_and_all_key_changes_from_a_bounded_queue()
    {
        PostKeys("mgr/", isIncremental: false, ("mgr/a/old", "1"), ("mgr/a/kept", "1"));
        for (var epoch = 1U; epoch <= 20_000; epoch++)
        {
            PostMap(epoch);
            _queue.Post(new TermInput.Tick());
        }

        PostKeys("mgr/", isIncremental: true, ("mgr/a/old", null), ("mgr/a/new", "1"));
        PostKeys("device/", isIncremental: true, ("device/d", "{}"));
        PostKeys("mgr/", isIncremental: true, ("mgr/a/new", "2"));
        _queue.Post(new TermInput.Begun());

        var inputs = await DrainAsync();
        var state = Apply(inputs);

        Assert.Equal(TermQueue.MergeAbove + 2, inputs.Count);
        Assert.Equal(20_000U, state.MgrMap!.Epoch);
        Assert.Equal(["mgr/a/kept=1", "mgr/a/new=2"], StoreOf(inputs).Select(static pair => $"{pair.Key}={pair.Value}"));
        Assert.Equal(["device/d"], state.Devices.Records.Keys);
        Assert.IsType<TermInput.Begun>(inputs[^1]);
    }

    [Fact]
    public async Task A_full_list_of_keys_replaces_the_changes_that_wait()
    {
        for (var i = 0; i < TermQueue.MergeAbove + 10; i++)
        {
            PostKeys("mgr/", isIncremental: true, ("mgr/a/gone", "1"));
        }

        PostKeys("mgr/", isIncremental: false, ("mgr/a/only", "1"));

        Assert.Equal(["mgr/a/only"], StoreOf(await DrainAsync()).Keys);
    }

    private static KeySnapshot StoreOf(List<TermInput> inputs)
    {
        var keys = new MonitorKeyStore(new ScriptedSender(), "x", static _ => { }, TimeProvider.System);
        foreach (var told in inputs.OfType<TermInput.FromMonitor>())
        {
            keys.Apply(told.What);
        }

        return keys.Store.Current;
    }

    private static ClusterState Apply(List<TermInput> inputs)
    {
        var state = new ClusterState(new RunningOptions());
        foreach (var told in inputs.OfType<TermInput.FromMonitor>())
        {
            state.Apply(told.What, []);
        }

        return state;
    }

    private void PostMap(uint epoch) =>
        _queue.Post(new TermInput.FromMonitor(new MonitorEvent.MgrMapChanged(new MgrMap { Epoch = epoch })));

    private void PostKeys(string prefix, bool isIncremental, params (string Key, string? Value)[] keys)
    {
        var values = keys.ToDictionary(static key => key.Key, static key => key.Value is null ? null : Encoding.UTF8.GetBytes(key.Value));
        _queue.Post(new TermInput.FromMonitor(new MonitorEvent.KeysChanged(new MKVData(1, prefix, isIncremental, values))));
    }

    private async Task<List<TermInput>> DrainAsync()
    {
        _queue.Complete();
        return await _queue.ReadAllAsync().ToListAsync(TestContext.Current.CancellationToken);
    }
}
