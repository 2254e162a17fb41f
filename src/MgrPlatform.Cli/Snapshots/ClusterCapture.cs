using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Cli.Snapshots;

/// <summary>Reads a running cluster. It sends only commands that read, and never asks for a key or a <c>config-key</c> value.</summary>
/// <param name="timeout">The timeout for each reply.</param>
internal sealed class ClusterCapture(ClusterClient client, TimeSpan timeout, Action<string> progress)
{
    private const string NeededCaps = "the key needs the capabilities mon 'allow r' mgr 'allow r'";
    private const int Attempts = 5;

    /// <summary>OSDs report every 5 s, and the manager applies the reports every 2 s. All attempts together span more than that.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    /// <summary>The monitors ignore a subscription that the key does not allow.</summary>
    private static readonly TimeSpan SubscriptionTimeout = TimeSpan.FromSeconds(5);

    private static readonly string[] Subscriptions = ["mgrmap", "fsmap", "servicemap"];
    private static readonly string[] DaemonTypes = ["mon", "mgr", "osd", "mds"];

    private readonly List<string> _omissions = [];

    /// <summary>Reads the cluster. Secrets and names have not been filtered from the result yet.</summary>
    /// <exception cref="CommandLineException">The OSD map or the statistics cannot be read.</exception>
    public async Task<CapturedCluster> ReadAsync(CancellationToken cancellationToken)
    {
        foreach (var map in Subscriptions)
        {
            await client.Monitors.SubscribeAsync(map);
        }

        progress("Reading daemon metadata and options");
        var metadata = await ReadMetadataAsync(cancellationToken);
        var options = await ReadOptionsAsync(cancellationToken);
        progress("Reading the OSD map and the statistics");
        var match = await ReadEpochAsync(cancellationToken);
        var health = await QueryAsync(new JsonObject { ["prefix"] = "health", ["detail"] = "detail" }, cancellationToken) as JsonObject;
        var maps = await ReadOtherMapsAsync(cancellationToken);
        var monitors = maps.MonMap ?? new MonMap();
        var managers = maps.MgrMap ?? new MgrMap();
        var snapshot = new ClusterSnapshot
        {
            Created = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds()),
            CephVersion = VersionOf(metadata),
            OsdMap = match.OsdMap,
            PgMap = match.PgMap,
            FsMap = maps.FsMap ?? new FsMap(),
            MonMap = monitors,
            Metadata = metadata,
            Options = options,
            Modules = CapturedCluster.EnabledModules(managers, monitors),
            Omissions = _omissions,
        };
        return new CapturedCluster(snapshot, managers, health);
    }

    private static string Text(JsonNode? owner, string name) => owner?[name]?.ToString() ?? "";

    private static string VersionOf(OrderedDictionary<string, IReadOnlyDictionary<string, string>> metadata) => metadata
        .Where(static daemon => daemon.Key.StartsWith("mon.", StringComparison.Ordinal))
        .Select(static daemon => daemon.Value.GetValueOrDefault("ceph_version_short", ""))
        .FirstOrDefault(static version => version.Length > 0, "");

    private static T Decode<T>(string command, CommandResult result)
        where T : IWireType<T>
    {
        if (!result.IsSuccess)
        {
            var isDenied = -result.Code is Errno.AccessDenied or Errno.PermissionDenied;
            var reason = isDenied ? $"access denied; {NeededCaps}" : result.Status;
            throw new CommandLineException($"'{command}' failed: {reason}", ExitCode.Failure);
        }

        try
        {
            return new WireReader(result.Output.Span).Read<T>();
        }
        catch (WireFormatException error)
        {
            throw new CommandLineException(
                $"cannot decode the reply to '{command}': {error.Message}; snapshots support Ceph 16.2 to 20.2", ExitCode.Failure);
        }
    }

    private async Task<EpochMatch> ReadEpochAsync(CancellationToken cancellationToken)
    {
        var best = await ReadMapAndStatisticsAsync(cancellationToken);
        for (var attempt = 2; best.LaggingPgs > 0 && attempt <= Attempts; attempt++)
        {
            progress($"Waiting for {best.LaggingPgs} PGs to report OSD map epoch {best.OsdMap.Epoch} (attempt {attempt} of {Attempts})");
            await Task.Delay(Pause, cancellationToken);
            var next = await ReadMapAndStatisticsAsync(cancellationToken);
            best = next.LaggingPgs <= best.LaggingPgs ? next : best;
        }

        if (best.LaggingPgs > 0)
        {
            _omissions.Add($"PGs that had not reported OSD map epoch {best.OsdMap.Epoch} have older or no statistics: {best.LaggingPgs}.");
        }

        return best;
    }

    /// <summary>
    /// The map is read last, so that it is not older than the statistics. <c>osd getmap</c> returns it as stored, while a subscription
    /// would encode it for this client's features and lose the newer fields.
    /// </summary>
    private async Task<EpochMatch> ReadMapAndStatisticsAsync(CancellationToken cancellationToken)
    {
        var reply = await client.Manager.CommandAsync("""{"prefix":"pg getmap"}""", default, timeout, cancellationToken);
        if (reply.Code == -Errno.TimedOut && client.Monitors.Maps.MgrMap is not { Available: true })
        {
            throw new CommandLineException("no manager is active, so the cluster has no PG statistics; start a manager", ExitCode.Failure);
        }

        var statistics = Decode<PgMapImage>("pg getmap", reply);
        reply = await client.Monitors.CommandAsync("""{"prefix":"osd getmap"}""", default, timeout, cancellationToken);
        return EpochMatch.Of(Decode<OsdMap>("osd getmap", reply), statistics);
    }

    private async Task<OrderedDictionary<string, IReadOnlyDictionary<string, string>>> ReadMetadataAsync(
        CancellationToken cancellationToken)
    {
        var metadata = new OrderedDictionary<string, IReadOnlyDictionary<string, string>>();
        foreach (var type in DaemonTypes)
        {
            var daemons = await QueryAsync(new JsonObject { ["prefix"] = $"{type} metadata" }, cancellationToken) as JsonArray;
            foreach (var daemon in (daemons ?? []).OfType<JsonObject>())
            {
                var id = Text(daemon, type == "osd" ? "id" : "name");
                metadata[$"{type}.{id}"] = daemon.ToDictionary(static pair => pair.Key, static pair => pair.Value?.ToString() ?? "");
            }
        }

        return metadata;
    }

    private async Task<List<SnapshotOption>> ReadOptionsAsync(CancellationToken cancellationToken)
    {
        var rows = await QueryAsync(new JsonObject { ["prefix"] = "config dump" }, cancellationToken) as JsonArray;
        return [.. (rows ?? []).OfType<JsonObject>()
            .Select(static row => new SnapshotOption(Text(row, "section"), Text(row, "mask"), Text(row, "name"), Text(row, "value")))];
    }

    private async Task<ClusterMaps> ReadOtherMapsAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(SubscriptionTimeout);
        try
        {
            await client.Monitors.WhenAsync(static maps => maps is { FsMap: not null, ServiceMap: not null } ? maps : null, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            if (client.Monitors.Maps.FsMap is null)
            {
                _omissions.Add($"The monitors did not send the file systems; {NeededCaps}.");
            }
        }

        var received = client.Monitors.Maps;

        // ceph-mgr also lists OSDs and metadata servers as services.
        var services = received.ServiceMap?.Services.Where(static service => !DaemonTypes.Contains(service.Key));
        if (services?.Sum(static service => service.Value.Daemons.Count) is > 0 and var daemons)
        {
            _omissions.Add($"Daemons of services such as rgw and rbd-mirror were left out: {daemons}.");
        }

        return received;
    }

    /// <summary>
    /// Runs a query whose result is optional for a snapshot. If it fails, records the omission and returns null; a timeout
    /// throws.
    /// </summary>
    private async Task<JsonNode?> QueryAsync(JsonObject command, CancellationToken cancellationToken)
    {
        var prefix = Text(command, "prefix");
        command["format"] = "json";
        var result = await client.Monitors.CommandAsync(command.ToJsonString(), default, timeout, cancellationToken);
        if (result.Code == -Errno.TimedOut)
        {
            throw new CommandLineException($"the monitors did not reply to '{prefix}' within {timeout.TotalSeconds} s", ExitCode.Failure);
        }

        if (!result.IsSuccess)
        {
            // The monitor's own text is not stored, because it can contain names.
            var reason = result.Code == -Errno.AccessDenied ? NeededCaps : $"it failed with error {-result.Code}";
            _omissions.Add($"{ClusterSnapshot.MissingOutput(prefix)}: {reason}.");
            return null;
        }

        try
        {
            return WithoutDuplicateKeys(JsonElement.Parse(result.OutputText));
        }
        catch (JsonException)
        {
            _omissions.Add($"{ClusterSnapshot.MissingOutput(prefix)}: it is not valid JSON.");
            return null;
        }
    }

    /// <summary>Ceph's JSON can repeat a key, which <see cref="JsonNode"/> rejects.</summary>
    private static JsonNode? WithoutDuplicateKeys(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => new JsonObject(element.EnumerateObject().DistinctBy(static member => member.Name)
            .Select(static member => KeyValuePair.Create(member.Name, WithoutDuplicateKeys(member.Value)))),
        JsonValueKind.Array => new JsonArray([.. element.EnumerateArray().Select(WithoutDuplicateKeys)]),
        _ => JsonValue.Create(element),
    };
}
