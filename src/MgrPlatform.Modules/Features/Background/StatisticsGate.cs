using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Features.Background;

/// <summary>Holds runs back while a new active manager collects statistics. The manager bounds that time. For one thread.</summary>
internal sealed class StatisticsGate(HostEnvironment env)
{
    private Document? _document;
    private bool _isCollecting;

    /// <summary>What a run waits for, or null. A sidecar also reports that it is collecting during a monitor outage.</summary>
    public string? FindCause(ModuleRun? run) => !HoldsBack(run) ? null : env.Backend.HasMonitorSession ? "OSD statistics" : "the monitors";

    /// <summary>A sidecar has its own store, so a module that needs nothing else can work during a monitor outage.</summary>
    public bool HoldsBack(ModuleRun? run) => IsCollecting() && !(env.Options.IsSidecar && IsIndependentOfCluster(run));

    public bool IsCollecting()
    {
        var document = env.Backend.FindDocument("stats_status");
        if (document != _document)
        {
            // A dev cluster can replace the document with any JSON.
            var status = document is null ? default : JsonElement.Parse(document.Json.Span);
            _isCollecting = status.ValueKind == JsonValueKind.Object && CallParameters.Flag(status, "collecting");
            _document = document;
        }

        return _isCollecting;
    }

    /// <summary>With network access, a module could get cluster data from another module's server.</summary>
    private static bool IsIndependentOfCluster(ModuleRun? run) => run is
    {
        Plugin.Capabilities: { Documents: [], Commands: [], Remote: [], Options: [], Rados: false, CallRoutes: false },
        Declarations.NotifyTypes: [],
        Runner.Confinement.Sandbox.Connect.IsEmpty: true,
    };
}
