using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Commands;

/// <summary>Fetches the options of an mgrp monitor, which does not report them to the manager as ceph-mon does.</summary>
internal sealed class MonitorOptionFetcher(DaemonClient daemons)
{
    private const string SecretOption = "key";
    private const int OverrideLevel = 5;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <returns>Null if the monitor is down, or refuses the manager.</returns>
    public async Task<DaemonOptions?> FetchAsync(string monitor, CancellationToken cancellationToken)
    {
        if (await TellAsync(monitor, "config show", cancellationToken) is not { } shown
            || await TellAsync(monitor, "config diff", cancellationToken) is not { } diff)
        {
            return null;
        }

        // A default is shown only for an option that is not set, so the current values serve as the defaults.
        var defaults = shown.EnumerateObject()
            .Where(static option => option.Name is not ("name" or SecretOption))
            .ToDictionary(static option => option.Name, static option => option.Value.ToString());
        var values = diff.GetProperty("diff").EnumerateObject()
            .Where(static option => option.Name != SecretOption)
            .ToDictionary(static option => option.Name, static option => ReadLevels(option.Value));
        return new DaemonOptions(new DaemonConfig(values, new Dictionary<string, string>()), defaults);
    }

    private static OrderedDictionary<int, string> ReadLevels(JsonElement option)
    {
        OrderedDictionary<int, string> levels = [];
        for (var level = 0; level <= OverrideLevel; level++)
        {
            // 'mgrp mon run -o' ranks below the configuration database, where Ceph has only the level "default".
            if (option.TryGetProperty(level == 0 ? "startup" : ConfigCommands.NameOf(level), out var value))
            {
                levels[level] = value.ToString();
            }
        }

        return levels;
    }

    private async Task<JsonElement?> TellAsync(string monitor, string prefix, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = prefix, ["format"] = "json" }.ToJsonString();
        var result = await daemons.TellMonitorAsync(monitor, command, default, Timeout, cancellationToken);
        return result.IsSuccess ? JsonElement.Parse(result.Output.Span) : null;
    }
}
