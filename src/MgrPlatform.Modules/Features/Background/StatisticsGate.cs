using System.Text.Json;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Features.Background;

/// <summary>Holds runs back while a new active manager collects statistics. The manager bounds that time. For one thread.</summary>
internal sealed class StatisticsGate(IModuleBackend backend)
{
    private Document? _document;
    private bool _isCollecting;

    /// <summary>What a run waits for, or null. A sidecar also reports that it is collecting during a monitor outage.</summary>
    public string? FindCause() => !IsCollecting() ? null : backend.HasMonitorSession ? "OSD statistics" : "the monitors";

    public bool IsCollecting()
    {
        var document = backend.FindDocument("stats_status");
        if (document != _document)
        {
            // A dev cluster can replace the document with any JSON.
            var status = document is null ? default : JsonElement.Parse(document.Json.Span);
            _isCollecting = status.ValueKind == JsonValueKind.Object && CallParameters.Flag(status, "collecting");
            _document = document;
        }

        return _isCollecting;
    }
}
