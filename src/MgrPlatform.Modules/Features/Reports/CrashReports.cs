using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Dispatch;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>Delivers unhandled module exceptions to Ceph's <c>crash</c> module. They are queued while it is not running.</summary>
internal sealed class CrashReports(
    HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands, CommandRouter router, HostSignals signals) : IHostFeature
{
    private const string Command = "crash post";
    private const int MaxWaiting = 32;
    private const int MaxLines = 50;
    private const int MaxLineLength = 300;

    // The crash module keeps each report in the monitors' store for a year. A module that throws at every notification must not fill
    // that store, so the same place in a module is reported at most once in this interval.
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromHours(1);

    private readonly ConcurrentQueue<byte[]> _waiting = new();
    private readonly ConcurrentDictionary<(string Module, string Caller), DateTimeOffset> _reported = new();

    public Task Posting { get; private set; } = Task.CompletedTask;

    private bool IsCrashModuleRunning => commands.Table.Find(Command) is { } entry && modules.Find(entry.Owner)?.Current is not null;

    public void Register(FeatureRegistry registry)
    {
        registry.Crashed += Add;
        registry.AddStep("crash reports", () => Post(signals.Stopping));
        registry.BeforeDrain.Add(() => Posting);
    }

    /// <summary>Queues a report, unless it repeats a recent one. Any thread may call this.</summary>
    private void Add(string module, string caller, string traceback)
    {
        // A failed module is retried for as long as it is enabled. Those retries would repeat its report every hour, forever.
        if (modules.Find(module)?.Snapshot.ReportedFailure is not null && _reported.ContainsKey((module, caller)))
        {
            return;
        }

        var now = env.Time.GetUtcNow();
        if (_waiting.Count >= MaxWaiting || now - _reported.GetValueOrDefault((module, caller)) < RepeatInterval)
        {
            return;
        }

        _reported[(module, caller)] = now;
        _waiting.Enqueue(Encoding.UTF8.GetBytes(Describe(module, caller, traceback, now).ToJsonString()));
        signals.KeepPolling();
    }

    /// <summary>Builds a report in the format of <c>ceph crash post</c>.</summary>
    private JsonObject Describe(string module, string caller, string traceback, DateTimeOffset now)
    {
        var stamp = now.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ", CultureInfo.InvariantCulture);
        var lines = ControlCharacters.ReplaceKeepingLines(traceback).TrimEnd().Split('\n')
            .Select(static line => line[..Math.Min(line.Length, MaxLineLength)]).ToList();

        // A Python traceback names the exception in its last line. .NET and JavaScript name it in the first.
        var isPython = lines[0].StartsWith("Traceback", StringComparison.Ordinal);
        var backtrace = isPython ? lines.Skip(1).TakeLast(MaxLines) : lines.Take(MaxLines);

        // The crash module of 16.2 ignores mgr_module, and would report that the manager has crashed.
        var identity = env.Backend.Identity;
        var entity = identity.Release == "pacific" ? $"mgr.{identity.ManagerId} module {module}" : $"mgr.{identity.ManagerId}";
        return new JsonObject
        {
            ["crash_id"] = $"{stamp}_{Guid.NewGuid()}",
            ["timestamp"] = stamp,
            ["process_name"] = "mgrp",
            ["entity_name"] = entity,
            ["ceph_version"] = identity.CephVersion.Split(' ').ElementAtOrDefault(2),
            ["utsname_hostname"] = Environment.MachineName,
            ["mgr_module"] = module,
            ["mgr_module_caller"] = caller,
            ["mgr_python_exception"] = lines[isPython ? ^1 : 0].Split(':')[0],
            ["backtrace"] = new JsonArray([.. backtrace.Select(static line => (JsonNode)line)]),
        };
    }

    /// <summary>Sends the next report if the crash module runs and has no report in progress. The host's loop calls this.</summary>
    private void Post(CancellationToken cancellationToken)
    {
        if (Posting.IsCompleted && IsCrashModuleRunning && _waiting.TryDequeue(out var report))
        {
            Posting = router.ExecuteForModuleAsync(
                new CommandRequest(new JsonObject { ["prefix"] = Command }, report, CommandCaller.Local), cancellationToken);
        }
    }
}
