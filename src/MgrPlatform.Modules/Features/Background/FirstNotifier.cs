using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Features.Background;

/// <summary>Sends each new run its <see cref="FirstNotifications"/> as soon as the statistics are complete. Thread-safe.</summary>
internal sealed class FirstNotifier(HostEnvironment env, ModuleDirectory modules) : IHostFeature
{
    private readonly Lock _lock = new();
    private readonly StatisticsGate _statistics = new(env);
    private readonly List<ModuleRun> _waiting = [];

    public void Register(FeatureRegistry registry)
    {
        // 'mgrp run' sends them itself, because only it knows which documents its file has.
        // In 'mgrp module check', the first run still has its network access, so a handler could send a real alert.
        if (env.Options is { RunsSchedules: true, Offline: null })
        {
            registry.RunStarted += OnRunStarted;
            registry.AddStep("first notifications", Send);
        }
    }

    private void OnRunStarted(string module)
    {
        if (modules.Find(module) is { IsStandby: false, Current: { } run } && FirstNotifications.TypesOf(run).Any())
        {
            lock (_lock)
            {
                _waiting.Add(run);
                Send();
            }
        }
    }

    private void Send()
    {
        lock (_lock)
        {
            _waiting.RemoveAll(static run => run.Phase != RunPhase.Serving);
            if (_waiting.Count > 0 && !_statistics.IsCollecting())
            {
                _waiting.ForEach(run => FirstNotifications.Send(run, env.Backend));
                _waiting.Clear();
            }
        }
    }
}
