using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Modules.Features.Placement;
using MgrPlatform.Placement;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>The manager's side of the module's calls. Placement and documents come from the manager's production code.</summary>
internal sealed class SimulatedHost(SimulatedCluster cluster, MoveAudit audit, Random random) : IHostChannel
{
    private static readonly ConfigSnapshot DefaultOptions = new(ManagerKeys.All);

    private readonly ClusterPlacement _placement = new(cluster.Maps, () => cluster.Statistics)
    {
        Settings = () => new OsdSettings(
            cluster.Monitor.Options.Select(static entry =>
                new MgrPlatform.Snapshots.SnapshotOption(entry.Section, entry.Mask, entry.Name, entry.Value)),
            DefaultOptions),
    };

    private bool _hasPendingCommands;

    public Dictionary<string, string> Store { get; } = [];

    public Dictionary<string, StoredJob> Jobs { get; } = [];

    /// <summary>The share of the monitor commands that fail. Half of those take effect, as when only the reply is lost.</summary>
    public double ErrorRate { get; set; }

    public ValueTask<JsonElement> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        // Commands that are sent together are committed in one epoch, and the manager has it before their replies.
        if (method != "send_command")
        {
            Flush();
        }

        return ValueTask.FromResult(JsonElement.Parse(Handle(method, JsonElement.Parse(parameters.ToJsonString()))));
    }

    public void Notify(string method, JsonObject parameters)
    {
    }

    public void Flush()
    {
        if (_hasPendingCommands)
        {
            _hasPendingCommands = false;
            audit.Publish();
        }
    }

    private static string Reply(int errno, string status) => new JsonObject { ["retval"] = -errno, ["stderr"] = status }.ToJsonString();

    private string Handle(string method, JsonElement parameters)
    {
        string Text(string name) => parameters.GetProperty(name).GetString()!;
        switch (method)
        {
            case "get" when parameters.TryGetProperty("have", out var have) && have.GetUInt32() == cluster.Monitor.Map.Epoch:
                return """{"unchanged": true}""";
            case "get":
                return Value(json => WriteDocument(json, Text("name")));
            case "get_placement_model":
                return Value(_placement.Open(0).WriteModel);
            case "get_what_if":
                var view = _placement.Open(parameters.GetProperty("epoch").GetInt64());
                return Value(json => view.WriteWhatIf(json, ChangeReader.Change(parameters)));
            case "get_fix_reviews":
                var fixes = ChangeReader.Fixes(parameters);
                return Value(json => _placement.WriteFixReviews(json, fixes, isThorough: false, CancellationToken.None));
            case "send_command":
                return Text("target") == "mon" ? Send(parameters.GetProperty("cmd")) : Reply(Errno.Invalid, "unknown command");
            case "set_store" when parameters.GetProperty("value").ValueKind == JsonValueKind.Null:
                Store.Remove(Text("key"));
                return "{}";
            case "set_store":
                Store[Text("key")] = Text("value");
                return "{}";
            case "list_jobs":
                return new JsonObject { ["jobs"] = new JsonArray([.. Jobs.Values.Select(static job => job.ToJson())]) }.ToJsonString();
            case "start_job" when Jobs.GetValueOrDefault(Text("name")) is { IsFinished: false }:
                throw new ModuleCallException(-Errno.Busy, "the job has not finished");
            case "start_job":
                var state = JsonNode.Parse(parameters.GetProperty("state").GetRawText());
                Jobs[Text("name")] = new StoredJob(Text("name"), Text("title"), state);
                return "{}";
            default:
                throw new NotSupportedException($"the simulated host has no call {method}");
        }
    }

    private string Value(Action<Utf8JsonWriter> write) =>
        $$"""{"version": {{cluster.Monitor.Map.Epoch}}, "value": {{JsonBytes.Text(write)}} }""";

    private void WriteDocument(Utf8JsonWriter json, string name)
    {
        if (name == "osd_map")
        {
            cluster.Monitor.Map.Dump(json, Release.Pacific);
        }
        else
        {
            Assert.Equal("data_source", name);
            json.WriteRawValue("""{"kind": "cluster", "sizes_estimated": false}""");
        }
    }

    private string Send(JsonElement command)
    {
        var isFailing = random.NextDouble() < ErrorRate;
        if (isFailing && random.Next(2) == 0)
        {
            return Reply(Errno.TimedOut, "the monitors did not respond");
        }

        _hasPendingCommands = true;
        var result = cluster.Monitor.Try(command.GetRawText());
        return isFailing ? Reply(Errno.TimedOut, "the monitors did not respond") : Reply(-result.Code, result.Status);
    }
}
