using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Role;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Schedules;
using MgrPlatform.Modules.Storage;
using MgrPlatform.Wire.Maps.Mgr;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>
/// One term, with the real fence, store cache and schedule machine. Its module increments two counters, overwrites a shared key from
/// two workers and from its shutdown hook, and has a schedule that increments a third counter. A second module has jobs.
/// </summary>
internal sealed class SimulatedTerm : ICommandSender, IClusterStore
{
    private const string Subscription = "kv:mgr/";

    private readonly HostSimulation _world;
    private readonly SimulatedManager _manager;
    private readonly TermFence _fence;
    private readonly MonitorKeyStore _keys;
    private readonly Dictionary<string, int> _newestSeen = [];
    private MgrMap _activation = new();
    private Task _schedule = Task.CompletedTask;
    private bool _hasStarted;
    private bool _isStopping;
    private bool _hasStopped;

    public SimulatedTerm(HostSimulation world, SimulatedManager manager)
    {
        (_world, _manager) = (world, manager);
        _fence = new TermFence(_ => manager.ReadMapAsync(), static () => MonitorKind.MgrpWithFencing, world.Time);
        _keys = new MonitorKeyStore(this, manager.Name, _ => world.History.CheckCache(Store, _newestSeen), world.Time);
        manager.Client.Post(new MonitorClientInput.SubscriptionWanted(Subscription, 0, Once: false));
    }

    public KeySnapshot Store => _keys.Store.Current;

    /// <summary>A run of a schedule or a step of a job can start.</summary>
    public bool IsReady => IsWorking && !_isStopping;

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
        Repeat(() => IncrementAsync(HostHistory.FirstCounter));
        Repeat(() => IncrementAsync(HostHistory.SecondCounter));
        Repeat(OverwriteAsync);
        Repeat(OverwriteAsync);
        var jobs = new SimulatedJobs(_world, _manager, this);
        Repeat(jobs.TickAsync);
        Repeat(new SimulatedOperator(_world, jobs).ActAsync);
        _manager.Thread.Start(() => _schedule = RunScheduleAsync());
        return true;
    }

    public async Task StopAsync()
    {
        _isStopping = true;
        _fence.End();
        await ShutDownModuleAsync();
        await _schedule;
        _hasStopped = true;
        _manager.Client.Post(new MonitorClientInput.SubscriptionDropped(Subscription));
    }

    public Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        _fence.SendAsync(target, command, Timeout.InfiniteTimeSpan, (text, _) => TransmitAsync(text), cancellationToken);

    public void Log(ClusterLogEntry entry) => throw new NotSupportedException();

    public Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken) =>
        _keys.Store.SetAsync(key, value, cancellationToken);

    public Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken) =>
        _keys.ReadAsync(prefix, cancellationToken);

    public Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken) => _fence.ConfirmActiveAsync(cancellationToken);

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

    private Task OverwriteAsync() => WriteAsync(HostHistory.SharedKey, _world.History.NextNumber());

    private async Task WriteAsync(string key, int number)
    {
        var value = new StoredValue(_activation.Epoch, number);
        try
        {
            await SetStoreAsync(key, value.ToString(), CancellationToken.None);
            _world.History.Acknowledged(key, value);
        }
        catch (ModuleCallException error) when (error.Errno == -Errno.Stale)
        {
            _world.History.Refused(ManagerTerm.Of(_activation));
        }
    }

    private async Task RunScheduleAsync()
    {
        var machine = new ScheduleMachine();
        var store = new ScheduleStore(this, "module", "job");
        ScheduleInput input = new ScheduleInput.Tick();
        while (!_isStopping || !machine.IsSettled)
        {
            List<ScheduleEffect> effects = [];
            machine.Step(input, new ScheduleSettings(IntervalTiming.FromSeconds(3), IsReady), _world.Time.GetUtcNow(), effects);
            try
            {
                input = await ExecuteAsync(store, effects.SingleOrDefault());
            }
            catch (CommandException error) when (error.Errno == Errno.Stale)
            {
                input = new ScheduleInput.StoreFailed(error.Message);
            }
        }
    }

    private async Task<ScheduleInput> ExecuteAsync(ScheduleStore store, ScheduleEffect? effect)
    {
        switch (effect)
        {
            case ScheduleEffect.Load:
                return new ScheduleInput.Loaded(await store.LoadAsync(CancellationToken.None));
            case ScheduleEffect.Save save:
                return new ScheduleInput.Saved(IsReplaced: !await store.SaveAsync(save.Record, CancellationToken.None));
            case ScheduleEffect.Start start:
                _world.History.Ran(start.Due);
                await _world.DelayAsync(1);
                await IncrementAsync(HostHistory.ScheduleCounter);
                return new ScheduleInput.Finished("");
            default:
                await _world.DelayAsync(0.5);
                return new ScheduleInput.Tick();
        }
    }
}
