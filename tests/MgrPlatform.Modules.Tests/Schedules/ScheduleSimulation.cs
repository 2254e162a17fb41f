using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Schedules;

namespace MgrPlatform.Modules.Tests.Schedules;

/// <summary>
/// Managers with the real machine and the real store, against simulated monitors and a simulated clock. Everything runs on one thread,
/// so a seed always gives the same history.
/// </summary>
internal sealed class ScheduleSimulation(int seed, int intervalSeconds)
{
    public static readonly DateTimeOffset Zero = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Random _random = new(seed);
    private readonly PriorityQueue<Action, (DateTimeOffset, long)> _events = new();
    private KeySnapshot _keys = KeySnapshot.Empty;
    private Manager? _active;
    private DateTimeOffset _now = Zero;
    private long _sequence;
    private uint _epoch;

    /// <summary>Also crashes, partitions, and monitor commands that fail before or after they are committed.</summary>
    public bool HasFaults { get; set; }

    /// <summary>An injected bug: the monitors confirm every manager.</summary>
    public bool SkipsConfirmation { get; init; }

    public List<(DateTimeOffset Due, DateTimeOffset Start, DateTimeOffset End)> Runs { get; } = [];

    public DateTimeOffset Now => _now;

    public int Keys => _keys.Count;

    private IntervalTiming Timing => IntervalTiming.FromSeconds(intervalSeconds)!;

    /// <summary>Disturbs the cluster, often just when a run is due, and then leaves it alone for ten minutes.</summary>
    public void Run(int disturbances)
    {
        FailOver();
        RunUntil(_now.AddSeconds(intervalSeconds * 2));
        for (var count = 0; count < disturbances; count++)
        {
            RunUntil(_now.AddSeconds(intervalSeconds));
            var due = Timing.Next(Runs.Count > 0 ? Runs[0].Due : Zero, _now)!.Value;
            RunUntil(due.AddMilliseconds(_random.Next(2) == 0 ? _random.Next(-300, 600) : _random.Next(8000)));
            Disturb(_active!);
        }

        HasFaults = false;
        RunUntil(_now.AddMinutes(10));
    }

    private void Disturb(Manager manager)
    {
        switch (_random.Next(HasFaults ? 4 : 2))
        {
            case 0:
                manager.Reload(_random.Next(2000));
                return;
            case 1:
                After(_random.Next(1000), manager.Stop);
                break;
            case 2:
                manager.IsDead = true;
                break;
            default:
                manager.ReachableAt = _now.AddMilliseconds(_random.Next(120_000));
                After((int)(manager.ReachableAt - _now).TotalMilliseconds + _random.Next(2000), manager.Stop);
                break;
        }

        FailOver();
    }

    private void FailOver()
    {
        _epoch++;
        _active = new Manager(this);
        _active.Reload(_random.Next(1000));
    }

    private void After(int milliseconds, Action action) => At(_now.AddMilliseconds(milliseconds), action);

    private void At(DateTimeOffset time, Action action) => _events.Enqueue(action, (time, _sequence++));

    private void RunUntil(DateTimeOffset end)
    {
        while (_events.TryPeek(out var action, out var when) && when.Item1 <= end)
        {
            _events.Dequeue();
            _now = when.Item1;
            action();
        }

        _now = end > _now ? end : _now;
    }

    private sealed class Manager : IClusterStore
    {
        private readonly ScheduleSimulation _world;
        private readonly ScheduleMachine _machine = new();
        private readonly ScheduleStore _store;
        private DateTimeOffset? _timerAt;
        private int _reloads;
        private bool _isStopping;

        public Manager(ScheduleSimulation world) => (_world, _store) = (world, new ScheduleStore(this, "m", "s"));

        public bool IsDead { get; set; }

        public DateTimeOffset ReachableAt { get; set; }

        public KeySnapshot Store => _world._keys;

        public void Stop() => _isStopping = true;

        public void Reload(int milliseconds)
        {
            _reloads++;
            _world.After(milliseconds, () =>
            {
                _reloads--;
                Step(new ScheduleInput.Tick());
            });
        }

        public Task SetStoreAsync(string key, string? value, CancellationToken cancellationToken) =>
            AskAsync(() => _world._keys = _world._keys.With(key, value));

        public Task<KeySnapshot> ReadStoreAsync(string prefix, CancellationToken cancellationToken) =>
            AskAsync<KeySnapshot>(() => _world._keys);

        public Task<uint?> ConfirmActiveAsync(CancellationToken cancellationToken) =>
            AskAsync(() => _world._active == this || _world.SkipsConfirmation ? _world._epoch : (uint?)null);

        /// <summary>A command that is on its way is committed even if its sender has crashed.</summary>
        private Task<T> AskAsync<T>(Func<T> command)
        {
            var reply = new TaskCompletionSource<T>();
            var fault = _world.HasFaults ? _world._random.Next(40) : -1;
            Transmit(() =>
            {
                var result = fault == 0 ? default! : command();
                Transmit(() => _ = IsDead || (fault is 0 or 1
                    ? reply.TrySetException(new CommandException(Errno.TimedOut, "timed out"))
                    : reply.TrySetResult(result)));
            });
            return reply.Task;
        }

        private void Transmit(Action arrive) =>
            _world.After(_world._random.Next(150), () => _world.At(ReachableAt > _world._now ? ReachableAt : _world._now, arrive));

        private void Step(ScheduleInput input)
        {
            if (IsDead)
            {
                return;
            }

            List<ScheduleEffect> effects = [];
            _machine.Step(input, new ScheduleSettings(_world.Timing, _reloads == 0 && !_isStopping), _world._now, effects);
            if (_machine.WakeAt is { } wake && wake != _timerAt)
            {
                _timerAt = wake;
                _world.At(wake, () => Step(new ScheduleInput.Tick()));
            }

            effects.ForEach(effect => _ = ExecuteAsync(effect));
        }

        private async Task ExecuteAsync(ScheduleEffect effect)
        {
            try
            {
                switch (effect)
                {
                    case ScheduleEffect.Start start:
                        var milliseconds = _world._random.Next(6000);
                        _world.Runs.Add((start.Due, _world._now, _world._now.AddMilliseconds(milliseconds)));
                        _world.After(milliseconds, () => Step(new ScheduleInput.Finished("")));
                        break;
                    case ScheduleEffect.Save save:
                        Step(new ScheduleInput.Saved(IsReplaced: !await _store.SaveAsync(save.Record, CancellationToken.None)));
                        break;
                    default:
                        Step(new ScheduleInput.Loaded(await _store.LoadAsync(CancellationToken.None)));
                        break;
                }
            }
            catch (CommandException error)
            {
                Step(new ScheduleInput.StoreFailed(error.Message));
            }
        }
    }
}
