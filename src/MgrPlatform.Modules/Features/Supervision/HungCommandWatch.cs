using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Features.Supervision;

/// <summary>
/// Reports the commands that hang in modules without a deadline, such as Ceph's. Such a command may take hours by design, so its age alone
/// proves nothing. The signs of a hang are that the module uses almost no CPU time, and that other callers wait behind the command.
/// </summary>
internal sealed class HungCommandWatch(HostEnvironment env, ModuleDirectory modules) : IHostFeature
{
    /// <summary>A command with only one of the two signs gets this many times as long.</summary>
    private const int OneSignFactor = 5;

    /// <summary>Of one core. The timers of librados and libcephfs stay well below it.</summary>
    private const double IdleCpuShare = 0.02;

    private readonly Dictionary<string, Watch> _watches = new(StringComparer.Ordinal);

    public void Register(FeatureRegistry registry)
    {
        registry.AddStep("hung commands", Follow);
        registry.AddCheck(new("MGR_MODULE_HUNG", "have a command that hangs"), () =>
            from agent in modules.All
            let hung = agent.NotifiedRun?.Hung
            where hung is not null
            select agent.AdaptHints($"Module '{agent.Name}' {hung.Describe(agent.Name)}"));
    }

    private void Follow()
    {
        Dictionary<string, Watch> previous = new(_watches);
        _watches.Clear();
        foreach (var agent in modules.All)
        {
            // During a reload this is the old run, whose command keeps the new one from starting.
            if (agent.NotifiedRun is not { } run)
            {
                continue;
            }

            if (run.IsDebugged || run.InFlight == 0 || run.Limits.HasDeadline || run.OldestCall is not { } oldest)
            {
                run.Hung = null;
                continue;
            }

            var known = previous.GetValueOrDefault(agent.Name);
            var watch = _watches[agent.Name] = known?.Run == run && known.Started == oldest.Started ? known : new(run, oldest.Started);
            run.Hung = Examine(agent, watch, oldest.Name);
        }
    }

    private HungCommand? Examine(ModuleAgent agent, Watch watch, string name)
    {
        var (run, timeout) = (watch.Run, env.Options.HungTimeout);
        var age = env.Time.GetElapsedTime(watch.Started);
        var queued = run.Waiting + agent.Gate.Held;
        watch.HasDelayedOthers |= queued > 0;
        if (!watch.IsHung)
        {
            if (age - watch.MeasuredAt >= timeout / 2)
            {
                // A module whose usage cannot be measured has shown no progress.
                var used = run.Runner.Usage?.CpuTime ?? TimeSpan.Zero;
                watch.IsIdle = used - watch.CpuTime < (age - watch.MeasuredAt) * IdleCpuShare;
                (watch.MeasuredAt, watch.CpuTime) = (age, used);
            }

            // It stays hung until it ends. Otherwise the check would flap with each caller that times out and tries again.
            watch.IsHung = (watch.IsIdle && watch.HasDelayedOthers && age >= timeout)
                || ((watch.IsIdle || watch.HasDelayedOthers) && age >= timeout * OneSignFactor);
            if (!watch.IsHung)
            {
                return null;
            }

            agent.Account.SetLastError($"command '{name}' was reported as hung", env.Time.GetUtcNow());
            run.LogStacks($"command '{name}' hangs");
        }

        return new HungCommand(name, watch.Started, age, queued + run.CallsInProgress.Count(call => call.Age >= timeout));
    }

    /// <summary>What is known about the oldest command of a run.</summary>
    private sealed record Watch(ModuleRun Run, long Started)
    {
        public bool HasDelayedOthers { get; set; }

        /// <summary>The command's age when <see cref="CpuTime"/> was measured.</summary>
        public TimeSpan MeasuredAt { get; set; }

        public TimeSpan? CpuTime { get; set; }

        /// <summary>Refers to the time between the last two measurements.</summary>
        public bool IsIdle { get; set; }

        public bool IsHung { get; set; }
    }
}
