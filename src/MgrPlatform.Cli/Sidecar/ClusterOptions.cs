using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Snapshots;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>A cluster's or a sidecar's values of module options, with which a temporary copy of a module starts.</summary>
/// <param name="rows">The configuration database.</param>
/// <param name="manager">The name of the active manager, whose values apply.</param>
internal sealed class ClusterOptions(IReadOnlyList<SnapshotOption> rows, string? manager)
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);

    private static ClusterOptions None { get; } = new([], manager: null);

    public static ClusterOptions Of(ClusterSnapshot snapshot) =>
        new([.. snapshot.Options], (JsonNode.Parse(snapshot.MgrMapJson ?? "{}") as JsonObject)?["active_name"]?.ToString());

    /// <param name="values">The sidecar's reply to <c>config get mgr</c>.</param>
    public static ClusterOptions OfSidecar(JsonObject values) => new(
        [.. values.Select(static pair => new SnapshotOption("mgr", "", pair.Key, $"{pair.Value?["value"]}"))], SidecarOptions.ManagerId);

    /// <param name="client">It has subscribed to the manager map.</param>
    /// <param name="isRequired">False for a module that only explains an outage, in which the monitors may not respond.</param>
    /// <exception cref="CommandLineException">The options are required, and cannot be read.</exception>
    public static async Task<ClusterOptions> ReadAsync(ClusterClient client, bool isRequired, CancellationToken cancellationToken)
    {
        var reply = await client.Monitors.CommandAsync(
            """{"prefix":"config dump","format":"json"}""", default, QueryTimeout, cancellationToken);
        if (reply.IsSuccess)
        {
            var rows = JsonNode.Parse(reply.Output.Span)!.AsArray()
                .Select(static row => new SnapshotOption($"{row!["section"]}", $"{row["mask"]}", $"{row["name"]}", $"{row["value"]}"));
            return new ClusterOptions([.. rows], client.Monitors.Maps.MgrMap?.ActiveName);
        }

        var problem = $"cannot read the cluster's options ('config dump' failed: {reply.Status})";
        if (isRequired)
        {
            throw new CommandLineException($"{problem}; check the monitors, and try again", ExitCode.Failure);
        }

        Console.Error.WriteLine($"mgrp: warning: {problem}, so the module uses its defaults");
        return None;
    }

    /// <summary>The values are not validated, so the module treats an invalid one as it does in the manager.</summary>
    /// <param name="given">These options are left out.</param>
    public async Task ApplyAsync(SidecarHost sidecar, string module, GivenOption[] given, CancellationToken cancellationToken)
    {
        foreach (var (name, value) in ValuesOf(module, given))
        {
            await SetAsync(sidecar, $"mgr/{module}/{name}", value, cancellationToken);
        }
    }

    /// <returns>The values by the names that they have in the temporary copy: <c>OPTION</c> or <c>sidecar/OPTION</c>.</returns>
    public Dictionary<string, string> ValuesOf(string module, GivenOption[] given)
    {
        Dictionary<string, string> values = [];
        var prefix = $"mgr/{module}/";
        var ofModule =
            from section in (string[])["global", "mgr", $"mgr.{manager}"]
            from row in rows
            where row.Section == section && row.Mask.Length == 0 && row.Name.StartsWith(prefix, StringComparison.Ordinal)
            select (Path: row.Name[prefix.Length..].Split('/'), row.Value);
        foreach (var (path, value) in ofModule)
        {
            var name = path switch
            {
                [.., "sandbox"] => null, // It grants access to the running module, and not to the code of this copy.
                [.., var option] when given.Any(other => other.Name == option) => null,
                [var option] => option,
                [var localized, var option] when localized == manager => $"{SidecarOptions.ManagerId}/{option}",
                _ => null,
            };
            if (name is not null)
            {
                values[name] = value;
            }
        }

        return values;
    }

    private static async Task SetAsync(SidecarHost sidecar, string name, string value, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "config set", ["who"] = "mgr", ["name"] = name, ["value"] = value, ["force"] = true };
        var result = await sidecar.ExecuteAsync(new CommandRequest(command, default, CommandCaller.Local), cancellationToken);
        if (!result.IsSuccess)
        {
            throw new CommandLineException($"cannot use the configured value of {name}: {result.Status}", ExitCode.Failure);
        }
    }
}
