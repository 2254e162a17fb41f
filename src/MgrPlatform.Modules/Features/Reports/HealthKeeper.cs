using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>
/// The health checks of modules. They outlive the run and the manager that set them, because the end of a run does not end their cause.
/// Such <i>inherited</i> checks stay until the module sets checks again or is disabled. Otherwise those of a schedule end with its next
/// successful run, and the others within a minute. None ends before the new run has had its <see cref="FirstNotifications"/>. Thread-safe.
/// </summary>
internal sealed class HealthKeeper(
    HostEnvironment env, ModuleDirectory modules, HostSignals signals, Func<ModuleDeclarations, string, bool> declaresSchedule)
    : IHostFeature
{
    /// <summary>The rest of the minute is for an idle turn of the host's loop, and for the report to the monitors.</summary>
    private static readonly TimeSpan InheritedFor = TimeSpan.FromSeconds(55);
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly List<(string Module, string Name)> _runningSchedules = [];

    /// <summary>False on a standby, and in <c>mgrp run</c>, which has no successor.</summary>
    private bool _usesStore;

    public void Register(FeatureRegistry registry)
    {
        registry.Records.Add(HealthRecord.Records);
        registry.RunEnded += OnRunEnded;
        registry.Activated += OnActivated;
        registry.AddStep("health checks", Follow);
        registry.AfterDrain.Add(FlushAsync);
    }

    /// <summary>By the codes of the checks that the module currently raises.</summary>
    public IReadOnlyDictionary<string, HealthAdvice> AdviceOf(string module)
    {
        lock (_lock)
        {
            return (_entries.GetValueOrDefault(module)?.Checks ?? []).Where(static raised => raised.Advice is not null)
                .ToImmutableSortedDictionary(static raised => raised.Code, static raised => raised.Advice!, StringComparer.Ordinal);
        }
    }

    /// <summary>The limit that currently keeps a part of the module's checks from being shown, if any.</summary>
    public List<string> ExceededLimitsOf(string module)
    {
        lock (_lock)
        {
            return _entries.GetValueOrDefault(module) is { InheritedAt: null, ExceededLimit: { } limit } ? [limit] : [];
        }
    }

    /// <param name="exceededLimit">The limit at which the checks were truncated, or null.</param>
    public void Set(
        ModuleCalls caller, IReadOnlyDictionary<string, HealthCheck> checks, IReadOnlyDictionary<string, HealthAdvice> advice,
        string? exceededLimit)
    {
        lock (_lock)
        {
            var entry = EntryFor(caller.Plugin.Name);
            ImmutableArray<string> running = [.. _runningSchedules.Where(one => one.Module == entry.Module).Select(static one => one.Name)];

            // A command that repeats a schedule's check, for example without a muted item, does not take it from the schedule.
            ImmutableArray<string> SchedulesOf(string code) =>
                running.IsEmpty ? entry.Checks.FirstOrDefault(raised => raised.Code == code)?.Schedules ?? [] : running;

            var inherited = entry is { InheritedAt: null } && entry.Run == caller.Run ? entry.Kept : entry.Checks;
            var keeps = !caller.Plugin.IsCephPlugin && IsCatchingUp(entry.Module, caller.Run);
            entry.Kept = keeps ? inherited.RemoveAll(raised => checks.ContainsKey(raised.Code)) : [];
            (entry.Run, entry.InheritedAt, entry.ExceededLimit) = (caller.Run, null, exceededLimit);
            entry.EndsWithHost = caller.Plugin.IsCephPlugin;
            Change(entry, entry.Kept.Concat(checks.Select(pair => new RaisedCheck(
                pair.Key, pair.Value, advice.GetValueOrDefault(pair.Key), SchedulesOf(pair.Key)))));
        }
    }

    public void BeginSchedule(string module, string name)
    {
        lock (_lock)
        {
            _runningSchedules.Add((module, name));
        }
    }

    public void EndSchedule(string module, string name, int run, bool hasSucceeded)
    {
        lock (_lock)
        {
            _runningSchedules.Remove((module, name));
            if (hasSucceeded && _entries.GetValueOrDefault(module) is { InheritedAt: not null } entry && entry.Run != run
                && entry.Checks.Any(raised => raised.Schedules.Contains(name)))
            {
                Change(entry, entry.Checks
                    .Where(raised => raised.Schedules is not [var only] || only != name)
                    .Select(raised => raised with { Schedules = raised.Schedules.Remove(name) }));
            }
        }
    }

    /// <summary>The checks must be there before this manager's first report to the monitors.</summary>
    private void OnActivated()
    {
        lock (_lock)
        {
            _usesStore = env.Options.RunsSchedules;
            Follow();
        }
    }

    private void OnRunEnded(string module, int run)
    {
        lock (_lock)
        {
            if (_entries.GetValueOrDefault(module) is { InheritedAt: null } entry && entry.Run == run)
            {
                (entry.InheritedAt, entry.Kept) = (env.Clock(), []);
                Expire(entry);
            }
        }
    }

    private void Follow()
    {
        lock (_lock)
        {
            foreach (var module in _entries.Keys.Union(_usesStore ? HealthRecord.Records.Names(env.Backend.Store) : []).ToList())
            {
                var entry = EntryFor(module);
                Expire(entry);
                var isStored = !_usesStore || !entry.IsChanged || entry.Writer.Follow(entry.ChecksToStore, signals.Stopping);
                if (isStored && entry is { InheritedAt: not null, Checks.IsEmpty: true } && !env.Backend.EnabledModules.Contains(module))
                {
                    _entries.Remove(module);
                }
            }
        }
    }

    private async Task FlushAsync()
    {
        using var timeout = new CancellationTokenSource(FlushTimeout, env.Time);
        List<Task> writes;
        lock (_lock)
        {
            writes = [.. _entries.Values.Where(entry => _usesStore && entry.IsChanged)
                .Select(entry => entry.Writer.FlushAsync(entry.ChecksToStore, timeout.Token))];
        }

        await Task.WhenAll(writes).WaitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Until this host changes the checks, they follow the store, because the previous manager's last write can be late.</summary>
    private Entry EntryFor(string module)
    {
        var entry = _entries.GetValueOrDefault(module)
            ?? (_entries[module] = new Entry(module, new HealthWriter(env, module)) { InheritedAt = env.Clock() });
        if (_usesStore && !entry.IsChanged && env.Backend.EnabledModules.Contains(module)
            && entry.Writer.StoredText is var text && text != entry.ReadText)
        {
            (entry.ReadText, entry.InheritedAt) = (text, env.Clock());
            Show(entry, HealthRecord.Records.Find(env.Backend.Store, module).Value?.Checks ?? []);
        }

        return entry;
    }

    /// <summary>Such a run may not have seen the cause of an inherited check yet. One that is loading has declared nothing yet.</summary>
    private bool IsCatchingUp(string module, int number) =>
        modules.Find(module) is { } agent && (!agent.Runs.TryFind(number, out var run) || FirstNotifications.AreUnanswered(run));

    private void Expire(Entry entry)
    {
        if (entry.InheritedAt is not { } since)
        {
            if (!entry.Kept.IsEmpty && !IsCatchingUp(entry.Module, entry.Run!.Value))
            {
                Change(entry, entry.Checks.Except(entry.Kept));
                entry.Kept = [];
            }

            return;
        }

        if (!env.Backend.EnabledModules.Contains(entry.Module))
        {
            if (!entry.IsChanged || !entry.Checks.IsEmpty)
            {
                Change(entry, []);
            }

            return;
        }

        // The minute counts from the notifications, because a handler may leave the evaluation to 'serve'.
        if (!entry.Checks.IsEmpty && FirstNotifications.AreDue(modules.Find(entry.Module)))
        {
            entry.InheritedAt = since = env.Clock();
        }

        // Code that does not run yet, or has failed, has not dropped a schedule.
        var declarations = modules.Find(entry.Module)?.Current is { Phase: RunPhase.Serving } run ? run.Declarations : null;
        bool IsDropped(string schedule) => declarations is not null && !declaresSchedule(declarations, schedule);
        bool HasEnded(RaisedCheck raised) => raised.Schedules.IsEmpty && env.Clock() - since >= InheritedFor;
        if (entry.Checks.Any(raised => HasEnded(raised) || raised.Schedules.Any(IsDropped)))
        {
            Change(entry, entry.Checks
                .Select(raised => raised with { Schedules = raised.Schedules.RemoveAll(IsDropped) })
                .Where(raised => !HasEnded(raised)));
        }
    }

    private void Change(Entry entry, IEnumerable<RaisedCheck> checks)
    {
        var outline = HealthWriter.OutlineOf(entry.Checks);
        Show(entry, [.. checks]);
        entry.IsChanged = true;
        if (HealthWriter.OutlineOf(entry.Checks) != outline)
        {
            signals.KeepPolling();
        }
    }

    private void Show(Entry entry, ImmutableArray<RaisedCheck> checks)
    {
        entry.Checks = checks;
        var shown = checks.ToImmutableSortedDictionary(static raised => raised.Code, static raised => raised.Check, StringComparer.Ordinal);
        env.Backend.SetHealthChecks(entry.Module, shown);
    }

    private sealed record Entry(string Module, HealthWriter Writer)
    {
        public ImmutableArray<RaisedCheck> Checks { get; set; } = [];

        /// <summary>The inherited ones among <see cref="Checks"/> that the run has left out while it was catching up.</summary>
        public ImmutableArray<RaisedCheck> Kept { get; set; } = [];

        public ImmutableArray<RaisedCheck> ChecksToStore => EndsWithHost ? [] : Checks;

        /// <summary>The run that has set the checks; null if they come from the store.</summary>
        public int? Run { get; set; }

        /// <summary>Null while that run exists.</summary>
        public TimeSpan? InheritedAt { get; set; }

        /// <summary>The module was written for ceph-mgr, whose failover clears all checks.</summary>
        public bool EndsWithHost { get; set; }

        public string? ExceededLimit { get; set; }

        /// <summary>This host has changed the checks, so the store follows them from now on.</summary>
        public bool IsChanged { get; set; }

        /// <summary>The stored text that <see cref="Checks"/> came from.</summary>
        public string? ReadText { get; set; }
    }
}
