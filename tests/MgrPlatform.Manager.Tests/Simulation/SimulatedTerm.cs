using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Role;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Wire.Maps.Mgr;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>
/// One term, with the real fence and store cache. Its module increments two counters, and overwrites a shared key from two workers and
/// from its shutdown hook.
/// </summary>
internal sealed class SimulatedTerm : ICommandSender
{
    private const string Subscription = "kv:mgr/";

    private readonly TermSimulation _world;
    private readonly SimulatedManager _manager;
    private readonly TermFence _fence;
    private readonly MonitorKeyStore _keys;
    private readonly Dictionary<string, int> _newestSeen = [];
    private MgrMap _activation = new();
    private bool _hasStarted;
    private bool _isStopping;
    private bool _hasStopped;

    public SimulatedTerm(TermSimulation world, SimulatedManager manager)
    {
        (_world, _manager) = (world, manager);
        _fence = new TermFence(_ => manager.ReadMapAsync(), static () => MonitorKind.Mgrp, world.Time);
        _keys = new MonitorKeyStore(this, manager.Name, _ => world.History.CheckCache(Store, _newestSeen), world.Time);
        manager.Client.Post(new MonitorClientInput.SubscriptionWanted(Subscription, 0, Once: false));
    }

    public KeySnapshot Store => _keys.Store.Current;

    private bool IsWorking => !_hasStopped && !_world.IsWindingDown;

    public void Follow(MonitorEvent happened)
    {
        _fence.Follow(happened);
        _keys.Apply(happened);
    }

    /// <returns>False if the term was stopped first.</returns>
    public async Task<bool> StartAsync(MgrMap activation)
    {
        _activation = activation;
        await _fence.BeginAsync(activation, CancellationToken.None);
        await _keys.Loaded;
        if (_isStopping)
        {
            return false;
        }

        _hasStarted = true;
        _world.History.Started(activation.Epoch);
        Repeat(() => IncrementAsync(TermHistory.FirstCounter));
        Repeat(() => IncrementAsync(TermHistory.SecondCounter));
        Repeat(OverwriteAsync);
        Repeat(OverwriteAsync);
        return true;
    }

    public async Task StopAsync()
    {
        _isStopping = true;
        _fence.End();
        await ShutDownModuleAsync();
        _hasStopped = true;
        _manager.Client.Post(new MonitorClientInput.SubscriptionDropped(Subscription));
    }

    public Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        _fence.SendAsync(target, command, Timeout.InfiniteTimeSpan, (text, _) => TransmitAsync(text), cancellationToken);

    public void Log(ClusterLogEntry entry) => throw new NotSupportedException();

    private async Task<CommandResult> TransmitAsync(string text)
    {
        var result = await _manager.Client.CommandAsync(_world.OmitsTerms ? ManagerTerm.Split(text).Command : text);

        // The module's process is gone, so nothing continues.
        return _hasStopped ? await new TaskCompletionSource<CommandResult>().Task : result;
    }

    private async Task ShutDownModuleAsync()
    {
        if (_hasStarted)
        {
            await _world.DelayAsync(2);
            await OverwriteAsync();
        }
    }

    private void Repeat(Func<Task> work) => _manager.Thread.Start(async () =>
    {
        while (IsWorking)
        {
            await work();
            await _world.DelayAsync(_world.Random.Next(3) == 0 ? 2 : 0);
        }
    });

    private Task IncrementAsync(string key) => WriteAsync(key, StoredValue.Parse(Store.GetValueOrDefault(key)).Number + 1);

    private Task OverwriteAsync() => WriteAsync(TermHistory.SharedKey, _world.History.NextNumber());

    private async Task WriteAsync(string key, int number)
    {
        var value = new StoredValue(_activation.Epoch, number);
        try
        {
            await _keys.Store.SetAsync(key, value.ToString(), CancellationToken.None);
            _world.History.Acknowledged(key, value);
        }
        catch (ModuleCallException error) when (error.Errno == -Errno.Stale)
        {
            _world.History.Refused(ManagerTerm.Of(_activation));
        }
    }
}
