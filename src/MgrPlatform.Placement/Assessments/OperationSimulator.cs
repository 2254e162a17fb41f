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
    private readonly WaitSimulator _waits;
    private readonly List<Selection> _rebooting = [];

    public OperationSimulator(Timeline timeline, ScriptSimulator simulator)
    {
        _timeline = timeline;
        _simulator = simulator;
        _osds = new OsdSimulator(simulator, timeline.First);
        Services = new ServiceSimulator(timeline.First.Daemons);
        Inventory = new Inventory(timeline.First.Map, timeline.First.Daemons, timeline.First.HostnameOf);
        _waits = new WaitSimulator(timeline, simulator, _osds, Services, Answer);
    }

    public ServiceSimulator Services { get; }

    public Inventory Inventory { get; }

    public bool IsDraining => _osds.Draining.Count > 0;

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

    public void Wait(WaitGoal goal, Step step)
    {
        FinishReboots();
        step.Meanings.Add($"wait for {goal.Description}");
        step.TakesTime = true;
        step.Add(_waits.Wait(goal));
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
                step.Add(Send(first.Words));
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
                step.Meanings.Add($"create osd.{created} on a disk like that of the old osd.{old}");
                break;
            case Verb.RequireDrained:
                RequireDrained(Select(together).Osds, step);
                break;
            case Verb.RequireUnused when Select(together).Osds.Where(osd => Map.IsUp(osd) || Map.IsIn(osd)).ToList() is [_, ..] used:
                throw new CommandException(Errno.Busy, $"{NameOsds(used, Map)} must be down and out first");
            case Verb.RequireUnused:
                break;
            default:
                Change(first.Verb, Select(together), step);
                break;
        }
    }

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
            case Verb.Stop or Verb.Reboot:
                Stop(daemons, step);
                _rebooting.AddRange(verb == Verb.Reboot ? [daemons] : []);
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
    private void FinishReboots()
    {
        // A daemon that is down today may be broken, so only an explicit start brings it back.
        foreach (var host in _rebooting)
        {
            _osds.Start(host.Osds.Except(_timeline.Before.States.FindDown()));
            Services.SetRunning(host.Services.Where(Services.RunsToday), true);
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
            var text = $"Do not run '{step.Command.Text}' before the drain has finished. The result assumes that you wait for that.";
            step.SideEffects.Add(Reason.Warning("assumed_wait", text));
            Wait(WaitGoal.Drained, step);
        }
    }

    private Outcome Send(string[] words)
    {
        if (words is ["auth", "del" or "rm", var entity] && entity.Split('.', 2) is ["osd" or "mgr" or "mds", var id] parts)
        {
            var osd = parts[0] == "osd" ? OsdIds.Parse(id, out _) : null;
            _osds.RemoveKey(osd ?? -1);
            if (osd is { } known ? !Map.IsUp(known) : !Services.IsRunning(entity))
            {
                return new();
            }
        }

        return Services.Run(words) ?? _simulator.Run(words);
    }

    private Outcome Answer(Operation check)
    {
        if (check.Verb == Verb.Send)
        {
            return Send(check.Words);
        }

        var daemons = Select([check]);
        var osds = daemons.Osds.Length > 0 ? Send(["osd", "ok-to-stop", .. daemons.Osds.Select(static osd => $"{osd}")]) : new();
        return osds with { Gap = osds.Gap ?? daemons.Gap, Reason = osds.Reason ?? Services.Answer("ok-to-stop", daemons.Services).Reason };
    }

    private Selection Select(Operation[] operations)
    {
        var parts = Array.ConvertAll(operations, operation => Inventory.Select(operation.Target, Map)
            ?? throw new NotSimulatedException($"the cluster has no host, CRUSH bucket or daemon '{operation.Target}'"));
        return new Selection(
            [.. parts.SelectMany(static part => part.Osds).Distinct()],
            [.. parts.SelectMany(static part => part.Services).Distinct()],
            Array.Find(parts, static part => part.Gap is not null)?.Gap);
    }

    private static string Describe(Selection daemons)
    {
        var osds = daemons.Osds.Length > 3 ? [Count(daemons.Osds.Length, "OSD")] : daemons.Osds.Select(static osd => $"osd.{osd}");
        return Join([.. osds.Concat(daemons.Services).DefaultIfEmpty("no daemon")]);
    }
}
