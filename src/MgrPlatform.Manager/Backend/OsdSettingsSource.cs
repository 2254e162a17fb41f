using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Backend;

/// <summary>Reads the OSDs' options from the monitors, which send a daemon only its own. Thread-safe.</summary>
internal sealed class OsdSettingsSource(ICommandSender sender, ClusterState state, DaemonStateIndex daemons, TimeProvider time)
{
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private volatile StoredOption[]? _entries;

    /// <summary>Null until the monitors have replied once.</summary>
    public OsdSettings? Current => _entries is { } entries ? new OsdSettings(entries, state.Config, ReportedBy) : null;

    /// <summary>Keeps the last reply if the monitors do not reply in time.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_entries is null ? FirstTimeout : Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var command = new JsonObject { ["prefix"] = "config dump", ["format"] = "json" };
            var result = await sender.SendAsync(new CommandTarget("mon", ""), command, default, either.Token);
            if (result.IsSuccess)
            {
                _entries = [.. JsonElement.Parse(result.Output.Span).EnumerateArray().Select(ReadEntry)];
            }
            else if (-result.Code is Errno.NotSupported or Errno.AccessDenied or Errno.PermissionDenied)
            {
                _entries = []; // Trying again would not help: a report has no options.
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The model shows the options as unknown if there is no earlier reply.
        }
    }

    private static StoredOption ReadEntry(JsonElement row)
    {
        return new StoredOption(Text("section"), Text("mask"), Text("name"), Text("value"));

        string Text(string name) => row.TryGetProperty(name, out var value) ? value.ToString() : "";
    }

    private DaemonConfig? ReportedBy(int osd) =>
        daemons.ConfigOf(new DaemonKey("osd", osd.ToString(CultureInfo.InvariantCulture)));
}
