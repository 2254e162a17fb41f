using System.Collections.Concurrent;
using System.ComponentModel;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Runtimes.Sharing;

/// <summary>The modules that share a process. Starts it on demand and excludes a module that has broken it twice.</summary>
internal sealed partial class SharedGroup(HostEnvironment env, string runDirectory)
{
    public const string Name = "mgrp-shared";

    private const int Chances = 2;

    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, (int Count, TimeSpan At, string Text)> _breaks = new();
    private SharedProcess? _process;

    /// <summary>The modules that are blamed for breaking the shared process, for the health check.</summary>
    public IEnumerable<string> Culprits =>
        _breaks.Where(known => env.Clock() - known.Value.At < Recent).Select(static known => known.Value.Text).Order();

    public SharedProcess? Running => Volatile.Read(ref _process) is { Launcher.HasExited: false } process ? process : null;

    /// <returns>Null when it needs a process of its own; its log gives the reason.</returns>
    public async Task<IRunProcess?> TryJoinAsync(RunLaunch launch, CancellationToken cancellationToken)
    {
        var plugin = launch.Start.Plugin;
        var refusal = _breaks.GetValueOrDefault(plugin.Name).Count >= Chances ? $"it crashed {Name} twice" : null;
        if (refusal is null && Join(launch) is { } tenant)
        {
            await Task.WhenAny(tenant.Admitted.WaitAsync(cancellationToken));
            if (!tenant.Admitted.IsCompleted || (refusal = await tenant.Admitted) is null)
            {
                return tenant; // A caller that has timed out disposes it.
            }

            await tenant.DisposeAsync();
        }

        launch.Start.Log.Write(LogLevel.Warning, "host", $"running it in its own process: {refusal ?? $"{Name} failed to start"}");
        return null;
    }

    private SharedTenant? Join(RunLaunch launch)
    {
        lock (_lock)
        {
            SharedTenant? tenant;
            try
            {
                tenant = Running?.TryAdd(launch) ?? (_process = Start()).TryAdd(launch);
            }
            catch (Win32Exception error)
            {
                launch.Start.Log.Write(LogLevel.Warning, "host", error.Message);
                return null;
            }

            if (tenant is not null)
            {
                var language = launch.Start.Plugin.Language.ToString().ToLowerInvariant();
                var order = new JsonObject
                {
                    ["language"] = language,
                    ["sdk"] = Path.Combine(env.Options.SdkDirectory, language),
                    ["environment"] = launch.EnvironmentAsJson(),
                    ["python"] = launch.Plan.Program,
                };
                _process!.Launcher.Order(tenant.Number, order, tenant.OnEvent);
            }

            return tenant;
        }
    }

    private SharedProcess Start()
    {
        var plan = LaunchPlan.OfOwn(env.Options, $"shared/{Name}");
        var log = new ModuleLog(Name, env.Logger, env.Time);
        var launcher = new Launcher(
            plan with
            {
                // By default, glibc would create many malloc arenas for the hundreds of threads.
                Environment = plan.Environment.Add("MALLOC_ARENA_MAX", "2").Add("PYTHONDONTWRITEBYTECODE", "1"),
            },
            runDirectory,
            new RunOutput(line => log.Write(LogLevel.Warning, "stderr", line)));
        return new SharedProcess(launcher, env, Blame);
    }

    private void Blame(string[] modules, string reason)
    {
        foreach (var module in modules)
        {
            var count = _breaks.GetValueOrDefault(module).Count + 1;
            var text = $"Module '{module}' {(modules.Length == 1 ? "has" : $"is one of {modules.Length} that may have")} crashed {Name}, "
                + $"and {(count >= Chances ? "now runs in its own process" : "will be moved to its own process if that happens again")}: "
                + ModuleText.OneLine(reason);
            _breaks[module] = (count, env.Clock(), text);
            Broken(env.Logger, text);
        }
    }

    [LoggerMessage(EventId = 4050, Level = LogLevel.Warning, Message = "{Text}")]
    private static partial void Broken(ILogger logger, string text);
}
