using System.Globalization;
using System.Text;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Tests.Lifecycle;

/// <summary>
/// Plays a text file of commands to a machine and rewrites the file with what the machine did: lines that begin with &gt; are commands,
/// with # comments, all others the trace. Until the command <c>show-phases</c>, the trace has only the first phase of a start or a stop,
/// and a killed candidate exits at once.
/// </summary>
internal sealed class MachineScenario
{
    private readonly ModuleMachine _machine = new(new RestartBudget());
    private readonly HashSet<int> _loaded = [];
    private TimeSpan _now;
    private bool _showsPhases;

    public static string Play(string text)
    {
        var scenario = new MachineScenario();
        var trace = new StringBuilder();
        foreach (var line in text.Split('\n'))
        {
            if (line.StartsWith("> ", StringComparison.Ordinal))
            {
                trace.Append(line).Append('\n');
                scenario.Run(line[2..], trace);
            }
            else if (line.StartsWith('#') || line.Length == 0)
            {
                trace.Append(line).Append('\n');
            }
        }

        return trace.ToString().TrimEnd('\n') + "\n";
    }

    private static ModuleInput Read(string command)
    {
        var words = command.Split(' ', 3);
        var reason = words.Length > 2 ? words[2] : "";
        return words[0] switch
        {
            "enabled" => new ModuleInput.Enabled(),
            "warmed" => new ModuleInput.Warmed(),
            "disabled" => new ModuleInput.Disabled(),
            "stop" => new ModuleInput.Stop(),
            "failover" => new ModuleInput.Stop(IsFailover: true),
            "standby-served" => new ModuleInput.StandbyServed(),
            "reload" => new ModuleInput.Reload(),
            "attach" => new ModuleInput.Attach(),
            "detach" => new ModuleInput.Detach(),
            "attach-expired" => new ModuleInput.AttachExpired(Number(words)),
            "refused" => new ModuleInput.Refused(command["refused ".Length..]),
            "ready" => new ModuleInput.RunReady(Number(words)),
            "unload" => new ModuleInput.Unload(command["unload ".Length..]),
            "done" => new ModuleInput.PhaseDone(Number(words), Enum.Parse<RunPhase>(reason)),
            "must-load-alone" => new ModuleInput.RunMustLoadAlone(Number(words)),
            "blocked" => new ModuleInput.RunNotStarted(Number(words), reason, IsPermanent: true) { Obstacle = new Obstacle(reason) },
            "proven" => new ModuleInput.RunProven(Number(words)),
            "outdated" => new ModuleInput.RunOutdated(Number(words)),
            "unable" => new ModuleInput.RunUnable(Number(words), reason),
            "not-started" => new ModuleInput.RunNotStarted(Number(words), reason, IsPermanent: false),
            "broken" => new ModuleInput.RunNotStarted(Number(words), reason, IsPermanent: true),
            "ended" => new ModuleInput.RunEnded(Number(words), reason),
            "faulted" => new ModuleInput.RunFaulted(Number(words), reason),
            "backoff-elapsed" => new ModuleInput.BackoffElapsed(Number(words)),
            _ => throw new FormatException($"no such command: {command}"),
        };
    }

    private static int Number(string[] words) => int.Parse(words[1], CultureInfo.InvariantCulture);

    private string? Show(ModuleEffect effect) => effect switch
    {
        ModuleEffect.StartRun { IsAttached: true } awaited => $"await run {awaited.Run}",
        ModuleEffect.StartRun start => $"start run {start.Run}",
        ModuleEffect.Hold held => $"hold {held.Run}",
        ModuleEffect.Switch to => $"switch to {to.Run}",
        ModuleEffect.Withdraw withdraw => $"withdraw: {withdraw.Reason}",
        ModuleEffect.EnterPhase { Phase: RunPhase.ShuttingDown } order when _showsPhases => $"{order.Run}: ShuttingDown ({order.Reason})",
        ModuleEffect.EnterPhase order when _showsPhases => $"{order.Run}: {order.Phase}",
        ModuleEffect.EnterPhase { Phase: RunPhase.Fencing } serve => $"start serve of {serve.Run}",
        ModuleEffect.EnterPhase { Phase: RunPhase.Draining or RunPhase.Dismissed } retire =>
            $"retire {retire.Run} for {retire.Reason.ToString().ToLowerInvariant()}",
        ModuleEffect.EnterPhase => null,
        ModuleEffect.Kill kill => $"kill {kill.Run}: {kill.Reason}",
        ModuleEffect.ArmBackoff backoff => $"back off ({backoff.Number}) {backoff.Delay.TotalSeconds:0} s",
        ModuleEffect.ArmProbation probation => $"watch run {probation.Run} for {probation.Delay.TotalSeconds:0} s",
        ModuleEffect.LoadDone done => $"loaded {done.Run}",
        ModuleEffect.LoadFailed { Run: ModuleEffect.LoadFailed.AnyRun } failed => $"not loaded: {failed.Reason}",
        ModuleEffect.LoadFailed failed => $"not loaded {failed.Run}: {failed.Reason}",
        _ => throw new FormatException($"no word for {effect}"),
    };

    private void Run(string command, StringBuilder trace)
    {
        if (command.StartsWith("wait ", StringComparison.Ordinal))
        {
            _now += TimeSpan.FromSeconds(double.Parse(command["wait ".Length..], CultureInfo.InvariantCulture));
            return;
        }

        if (command == "show-phases")
        {
            _showsPhases = true;
            return;
        }

        List<ModuleEffect> effects = [];
        _machine.Step(Read(command), _now, effects);
        _loaded.UnionWith(effects.OfType<ModuleEffect.LoadDone>().Select(static done => done.Run));
        foreach (var kill in effects.OfType<ModuleEffect.Kill>().Where(kill => !_showsPhases && !_loaded.Contains(kill.Run)).ToList())
        {
            _machine.Step(new ModuleInput.RunEnded(kill.Run, "killed"), _now, effects);
        }

        foreach (var line in effects.Select(Show).OfType<string>())
        {
            trace.Append("    ").Append(line).Append('\n');
        }

        trace.Append("  = ").Append(_machine.State.ToString().ToLowerInvariant());
        trace.Append(_machine.CurrentRun is { } run ? $", run {run}" : "");
        trace.Append(_machine.Reason.Length > 0 ? $", because {_machine.Reason}" : "");
        trace.Append(_machine is { IsDoubted: true, CurrentRun: not null } ? ", not proven yet" : "");
        trace.Append(_machine.ReloadProblem.Length > 0 ? $", not reloaded because {_machine.ReloadProblem}" : "").Append('\n');
    }
}
