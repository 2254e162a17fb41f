using System.Text.Json;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Manager.State;

/// <summary>The document <c>mon_probe</c>. Each read probes the monitors, and concurrent reads share a probe. Thread-safe.</summary>
internal sealed class MonitorProbeDocument
{
    private readonly Lock _lock = new();
    private readonly Func<CancellationToken, Task<QuorumProbe>> _probe;
    private Task _probing = Task.CompletedTask;
    private volatile Document? _document;

    public MonitorProbeDocument(ClusterState state, Func<CancellationToken, Task<QuorumProbe>> probe)
    {
        _probe = probe;
        state.AddSource(name => name == DocumentNames.MonitorProbe ? _document : null);
    }

    /// <summary>Does nothing for another document.</summary>
    public Task PrepareAsync(string name, CancellationToken cancellationToken)
    {
        if (name != DocumentNames.MonitorProbe)
        {
            return Task.CompletedTask;
        }

        lock (_lock)
        {
            _probing = _probing.IsCompleted ? RefreshAsync() : _probing;
            return _probing.WaitAsync(cancellationToken);
        }
    }

    private static void Write(Utf8JsonWriter json, QuorumProbe probe)
    {
        json.WriteStartObject();
        json.WriteBoolean("serving", probe.IsServing);
        json.WriteString("refusal", probe.Refusal);
        json.WriteBoolean("from_monmap", probe.IsFromMonMap);
        json.WriteNumber("needed", probe.Needed);
        json.WriteStartArray("monitors");
        foreach (var monitor in probe.Monitors)
        {
            json.WriteStartObject();
            json.WriteString("name", monitor.Name);
            json.WriteString("address", monitor.Address.ToString());
            json.WriteString("outcome", monitor.Outcome.ToString().ToLowerInvariant());
            json.WriteString("message", monitor.ToString());
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private async Task RefreshAsync()
    {
        var probe = await _probe(CancellationToken.None);
        var content = JsonBytes.Write(json => Write(json, probe));
        _document = new Document(DocumentNames.MonitorProbe, (_document?.Version ?? 0) + 1, () => content);
    }
}
