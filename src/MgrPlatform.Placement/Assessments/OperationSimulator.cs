using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Placement.Runbooks;
using MgrPlatform.Wire.Maps.Osd;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Applies operations to the OSDs and the other daemons, and records their results in a step.</summary>
internal sealed class OperationSimulator
{
    private readonly Timeline _timeline;
    private readonly ScriptSimulator _simulator;
    private readonly OsdSimulator _osds;
    private readonly List<Selection> _rebooting = [];

    // The reboots that no guard has observed. Their command can return before the host stops.
    private readonly List<(Selection Daemons, Step Step)> _unguarded = [];
    private readonly HashSet<string> _disabled = [];

    public OperationSimulator(Timeline timeline, ScriptSimulator simulator, ServiceSimulator services)
    {
        _timeline = timeline;
        _simulator = simulator;
        _osds = new OsdSimulator(simulator, timeline.First);
        Services = services;
        Inventory = new Inventory(timeline.First.Map, timeline.First.Daemons, timeline.First.HostnameOf);
        Waits = new WaitSimulator(timeline, simulator, _osds);
    }

    public ServiceSimulator Services { get; }

    public WaitSimulator Waits { get; }

    public Timeline Timeline => _timeline;

    public Inventory Inventory { get; }

    public IReadOnlyCollection<int> Draining => _osds.Draining;

    public OsdMap Map => _simulator.Map;

    /// <summary>Adjacent operations with the same verb happen at the same time.</summary>
    /// <exception cref="CommandException">Ceph or the tool would refuse it.</exception>
    public void Run(Operation[] operations, Step step)
    {
        for (var at = 0; at < operations.Length;)
        {
            var first = operations[at];
            Operation[] together = first.Verb == Verb.Send ? [first] : [.. operations.Skip(at).TakeWhile(one => one.Verb == first.Verb)];
            at += together.Length;
            if (first.Verb != Verb.Reboot)
            {
                FinishReboots();
            }

            step.Operations.AddRange(together);
            Run(first, together, step);
            Record(step);
        }
    }

    public void Wait(WaitGoal goal, Step step, bool hasFreshReports = false)
    {
        FinishReboots();
        var meaning = $"wait for {goal.Description}";
        if (step.Meanings.LastOrDefault() != meaning)
        {
            step.Meanings.Add(meaning);
        }

        step.TakesTime = true;
        step.Add(Waits.Wait(goal, hasFreshReports));
    }

    /// <summary>A guard cannot see a reboot that has yet to begin, so in the worst case it begins right after the guard's wait.</summary>
    public void DelayUnguardedReboots(Step guard)
    {
        if (_unguarded is not [.., var (daemons, step)])
        {
            return;
        }

        var text = $"A guard can pass before the reboot in line {step.Command.Line} has begun.";
        guard.SideEffects.Add(GuardAdvice.ShortWait(text, GuardAdvice.Wrap(step, Verb.Reboot)));
        Stop(daemons, guard);
        _rebooting.Add(daemons);
        _simulator.Publish();
    }

    public void FinishGuardedReboots(Selection observed)
    {
        _unguarded.RemoveAll(reboot => !reboot.Daemons.Names.Except(observed.Names).Any());
        FinishReboots();
    }

    public void Record(Step step)
    {
        _simulator.Publish(removesUpmaps: step.Operations is [.., { Words: ["osd", "rm-pg-upmap" or "rm-pg-upmap-items", ..] }]);
        step.Reasons.AddRange([.. _timeline.Reasons, .. Services.FindReasons()]);
    }

    private void Run(Operation first, Operation[] together, Step step)
    {
        switch (first.Verb)
        {
            case Verb.Send:
                step.Meanings.Add(string.Join(' ', first.Words));
                var outcome = Send(first.Words, first.Command);
                step.Add(outcome);
                step.Add(new Outcome { Reason = CommandEffects.FindMissingTarget(outcome.Reply) });
                break;
            case Verb.Sleep:
                step.Meanings.Add("pause, without waiting for recovery");
                step.TakesTime = true;
                break;
            case Verb.CheckStop:
                step.Meanings.Add($"check {Describe(Select([first]))}");
                step.Add(Answer(first));
                break;
            case Verb.AwaitDrain:
                Wait(WaitGoal.Drained, step);
                break;
            case Verb.Create:
                var candidates = Inventory.Select(first.Target with { Type = "osd" }, _timeline.First.Map)?.Osds ?? [];
                RequireDrained([.. candidates.Intersect(_osds.Draining)], step);
                var (created, old) = _osds.Replace(candidates, reusesId: (first.Target.Id ?? first.Target.Place) is not null);
                _disabled.Remove($"osd.{created}");
                step.Meanings.Add($"create osd.{created} on a disk like that of the old osd.{old}");
                break;
            case Verb.RequireDrained:
                RequireDrained(Select(together).Osds, step);
                break;
            case Verb.RequireUnused when Select(together).Osds.Where(osd => Map.IsUp(osd) || Map.IsIn(osd)).ToList() is [_, ..] used:
                throw new CommandException(Errno.Busy, $"{NameOsds(used, Map)} must be down and out first");
            case Verb.RequireUnused:
                break;
            case Verb.Disable:
                _disabled.UnionWith(Select(together).Names);
                break;
            case Verb.Enable:
                _disabled.ExceptWith(Select(together).Names);
                break;
            default:
                step.SideEffects.AddRange(together.Where(one => Select([one]).IsEmpty).Select(DescribeSkip).OfType<Reason>());
                Change(first.Verb, Select(together), step);
                break;
        }
    }

    /// <returns>Null if the script itself has removed the target, and now cleans up after it.</returns>
    private Reason? DescribeSkip(Operation operation) => operation.Target switch
    {
        { IsOnlyIfDown: true } osd => Reason.NoTarget($"Rook purges only an OSD that is down, so it skips {osd}."),
        var target when Inventory.Select(target, _timeline.First.Map) is { IsEmpty: true, Gap: null } =>
            Reason.NoTarget($"There is no {target.Type ?? "daemon"} in {target.Place ?? "the cluster"}."),
        _ => null,
    };

    private void Change(Verb verb, Selection daemons, Step step)
    {
        var name = verb switch
        {
            Verb.Drain => "drain and remove",
            Verb.DrainForReplacement => "drain and destroy",
            _ => verb.ToString().ToLowerInvariant(),
        };
        step.Meanings.Add($"{name} {Describe(daemons)}");
        step.Add(new Outcome(daemons.Gap));
        switch (verb)
        {
            case Verb.Stop:
                Stop(daemons, step);
                break;
            case Verb.Reboot:
                // If the daemons are already stopped, it does not matter when the reboot begins.
                if (daemons.Osds.Any(Map.IsUp) || daemons.Services.Any(Services.IsRunning))
                {
                    _unguarded.Add((daemons, step));
                }

                Stop(daemons, step);
                _rebooting.Add(daemons);
                break;
            case Verb.Restart:
                Stop(daemons, step);
                Record(step);
                Start(daemons, step);
                break;
            case Verb.Start:
                Start(daemons, step);
                break;
            case Verb.Erase:
                _osds.Erase(daemons.Osds);
                break;
            default:
                Services.Remove(daemons.Services);
                step.Add(new Outcome(verb == Verb.Remove ? _osds.Remove(daemons.Osds) : _osds.Drain(daemons.Osds, verb != Verb.Drain)));
                break;
        }
    }

    private void Stop(Selection daemons, Step step)
    {
        if (Map.Client.Flags.HasFlag(OsdMapFlags.NoDown) && daemons.Osds.Any(Map.IsUp))
        {
            var text = $"With nodown set, requests to {NameOsds(daemons.Osds, Map)} hang, because Ceph does not notice the stop.";
            step.SideEffects.Add(Reason.Unsafe("inactive", text));
        }

        _osds.Stop(daemons.Osds);
        Services.SetRunning(daemons.Services, false);
    }

    private void Start(Selection daemons, Step step)
    {
        var down = _timeline.Before.States.FindDown().Intersect(daemons.Osds).Where(_timeline.Now.States.HasData);
        string[] doubtful = [.. down.Select(static osd => $"osd.{osd}"), .. daemons.Services.Where(name => !Services.RunsToday(name))];
        if (doubtful.Length > 0)
        {
            step.SideEffects.Add(Reason.Warning("assumed_start", $"The result assumes that {Join(doubtful)}, now down, can start."));
        }

        _osds.Start(daemons.Osds);
        Services.SetRunning(daemons.Services, true);
    }

    /// <summary>A host is back by the next step that does something else than reboot another one.</summary>
    public void FinishReboots()
    {
        // A daemon that is down today may be broken, so only an explicit start brings it back.
        foreach (var host in _rebooting)
        {
            _osds.Start(host.Osds.Except(_timeline.Before.States.FindDown()).Where(osd => !_disabled.Contains($"osd.{osd}")));
            Services.SetRunning(host.Services.Where(Services.RunsToday).Except(_disabled), true);
        }

        _rebooting.Clear();
        _simulator.Publish();
    }

    private void RequireDrained(int[] osds, Step step)
    {
        if (osds.Except(_osds.Draining).Where(_timeline.Now.States.HasData).ToList() is [_, ..] left)
        {
            throw new CommandException(Errno.Busy, $"it is still in use; first drain {NameOsds(left, Map)}");
        }

        if (osds.Intersect(_osds.Draining).Any())
        {
            var names = string.Join(' ', osds.Select(static osd => $"osd.{osd}"));
            var text = $"Do not run '{step.Command.Text}' before the drain has finished. The result assumes that you wait for that.";
            step.SideEffects.Add(Reason.AssumedWait(text) with { Remedy = $"First wait with: mgrp guard remove {names} || exit" });
            Wait(WaitGoal.Drained, step);
        }
    }

    private Outcome Send(string[] words, JsonObject? command = null)
    {
        if (words is ["auth", "del" or "rm", var entity] && entity.Split('.', 2) is ["osd" or "mgr" or "mds", var id] parts)
        {
            var osd = parts[0] == "osd" ? OsdIds.Parse(id, out _) : null;
            _osds.RemoveKey(osd ?? -1);
            if (osd is { } known ? !Map.IsUp(known) : !Services.IsRunning(entity))
            {
                return new(Reply: Inventory.Select(Target.Daemon(entity), Map) is null ? $"{entity} does not exist" : "");
            }
        }

        if (words is ["fs", "rm" or "rm_data_pool", ..] or ["fs", "volume", "rm", ..])
        {
            _simulator.ReleaseFilesystemPools();
        }

        return Services.Run(words) ?? _simulator.Run(words, command);
    }

    private Outcome Answer(Operation check)
    {
        var daemons = Select([check]);
        var osds = daemons.Osds.Length > 0 ? Send(["osd", "ok-to-stop", .. daemons.Osds.Select(static osd => $"{osd}")]) : new();
        return osds with { Gap = osds.Gap ?? daemons.Gap, Reason = osds.Reason ?? Services.Answer("ok-to-stop", daemons.Services).Reason };
    }

    public Selection Select(Operation[] operations)
    {
        var parts = Array.ConvertAll(operations, operation => Inventory.Select(operation.Target, Map)
            ?? throw new NotSimulatedException(Inventory.DescribeUnknown(operation.Target)));
        return new Selection(
            [.. parts.SelectMany(static part => part.Osds).Distinct()],
            [.. parts.SelectMany(static part => part.Services).Distinct()],
            Array.Find(parts, static part => part.Gap is not null)?.Gap);
    }

    public static string Describe(Selection daemons)
    {
        var osds = daemons.Osds.Length > 3 ? [Count(daemons.Osds.Length, "OSD")] : daemons.Osds.Select(static osd => $"osd.{osd}");
        return Join([.. osds.Concat(daemons.Services).DefaultIfEmpty("no daemon")]);
    }
}
