using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Term;
using MgrPlatform.Placement;
using MgrPlatform.Placement.Guards;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Reads a cluster for <c>mgrp guard</c>. Unlike <see cref="ClientSource"/>, it never reuses statistics.</summary>
public sealed class ClusterSampler(ClusterClient client, ConfigSnapshot config, TimeProvider time)
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DetailsInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, int> _failedProbes = new();
    private volatile string[] _silentMonitors = [];
    private ClusterSample? _last;
    private Details? _details;

    /// <exception cref="CommandException">A query failed.</exception>
    /// <exception cref="ClientException">The monitors did not respond.</exception>
    /// <exception cref="WireFormatException">A map cannot be decoded.</exception>
    public async Task<ClusterSample> ReadAsync(CancellationToken cancellationToken)
    {
        _details ??= await StartAsync(cancellationToken);
        var image = await ReadStatisticsAsync(cancellationToken);
        var quorum = JsonElement.Parse((await QueryAsync("quorum_status", cancellationToken)).Span);
        var (epoch, _) = await client.Monitors.GetVersionAsync("osdmap", QueryTimeout, cancellationToken);
        var map = _last?.Map.Epoch == epoch ? _last.Map : Decode<OsdMap>(await QueryAsync("osd getmap", cancellationToken));
        var sample = Combine(map, image, quorum, _details);
        if (_last?.HasSameMembers(sample) == false || time.GetElapsedTime(_details.Timestamp) > DetailsInterval)
        {
            _details = await ReadDetailsAsync(cancellationToken);
            sample = Combine(map, image, quorum, _details);
        }

        return _last = sample;
    }

    /// <summary>A dead monitor stays in the quorum until its lease expires. While this runs, the samples leave it out.</summary>
    public async Task WatchMonitorsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var probe = await client.Monitors.ProbeAsync(cancellationToken);
            _silentMonitors = [.. probe.Monitors.Where(static one => one.Outcome != ProbeOutcome.Responds).Select(static one => one.Name)];
            Array.ForEach(_silentMonitors, name => _failedProbes.AddOrUpdate($"mon.{name}", 1, static (_, count) => count + 1));
            await Task.Delay(ProbeInterval, time, cancellationToken);
        }
    }

    private static T Decode<T>(ReadOnlyMemory<byte> reply)
        where T : IWireType<T> => new WireReader(reply.Span).Read<T>();

    private static bool IsDenied(CommandResult result) => -result.Code is Errno.AccessDenied or Errno.PermissionDenied;

    private static CommandException Failure(string prefix, CommandResult result) => IsDenied(result)
        ? new CommandException(Errno.AccessDenied, $"'{prefix}' failed: access denied; {ClientCommands.NeededCaps}")
        : new CommandException(-result.Code, $"'{prefix}' failed: {result.Status}");

    private static JsonObject ListManagers(MgrMap map) => new()
    {
        ["active_name"] = map.ActiveName,
        ["standbys"] = new JsonArray([.. map.Standbys.Values.Select(static standby => new JsonObject { ["name"] = standby.Name })]),
    };

    private ClusterSample Combine(OsdMap map, PgMapImage? image, JsonElement quorum, Details details)
    {
        if (client.Monitors.Maps is not { Problem: null, MonMap: { } monitors, MgrMap: { } managers, FsMap: { } fileSystems })
        {
            throw new CommandException(Errno.TryAgain, client.Monitors.Maps.Problem ?? "the monitors have not sent their maps");
        }

        var members = quorum.GetProperty("quorum_names").EnumerateArray().Select(static name => $"{name}").Except(_silentMonitors).ToList();
        var ranks = Enumerable.Range(0, monitors.Ranks.Count).Where(rank => members.Contains(monitors.Ranks[rank])).ToList();
        if (ranks.Count == 0)
        {
            throw new CommandException(Errno.TryAgain, "no monitor of the quorum accepts connections");
        }

        var daemons = new ClusterDaemons
        {
            MonMap = monitors,
            FsMap = fileSystems,
            MonStatus = $$"""{"quorum": [{{string.Join(',', ranks)}}]}""",
            Health = details.Health,
            ReadMgrMap = () => ListManagers(managers),
            MetadataOf = details.Metadata.GetValueOrDefault,
        };
        var leader = quorum.GetProperty("quorum_leader_name").ToString();
        return new ClusterSample(map, image is null ? null : PgMap.Restore(map, image), daemons, managers)
        {
            Settings = new OsdSettings(details.Options, config, details.Describe) { Leader = leader },
            ElectionEpoch = quorum.GetProperty("election_epoch").GetInt64(),
            Sequences = image?.Osds.ToDictionary(static osd => osd.Key, static osd => osd.Value.Sequence) ?? [],
            FailedProbes = _failedProbes.ToArray().ToDictionary(),
        };
    }

    private async Task<Details> StartAsync(CancellationToken cancellationToken)
    {
        await client.Monitors.SubscribeAsync("mgrmap");
        await client.Monitors.SubscribeAsync("fsmap");
        return await ReadDetailsAsync(cancellationToken);
    }

    /// <returns>Null unless one manager was active for the whole request, and replied.</returns>
    private async Task<PgMapImage?> ReadStatisticsAsync(CancellationToken cancellationToken)
    {
        if (client.Monitors.Maps.MgrMap is not { Available: true, ActiveGid: var gid })
        {
            return null;
        }

        var result = await client.Manager.CommandAsync("""{"prefix":"pg getmap"}""", default, QueryTimeout, cancellationToken);
        if (IsDenied(result))
        {
            throw Failure("pg getmap", result);
        }

        return result.IsSuccess && client.Monitors.Maps.MgrMap.ActiveGid == gid ? Decode<PgMapImage>(result.Output) : null;
    }

    private async Task<Details> ReadDetailsAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, Dictionary<string, string>> metadata = [];
        foreach (var type in MetadataQuery.Types)
        {
            foreach (var (key, values) in MetadataQuery.Read(type, null, await QueryAsync($"{type} metadata", cancellationToken)))
            {
                metadata[$"{key.Type}.{key.Id}"] = values;
            }
        }

        var options = OsdSettingsSource.ParseOptions(await QueryAsync("config dump", cancellationToken));
        var health = await QueryAsync("health", cancellationToken);
        return new Details(metadata, options, Encoding.UTF8.GetString(health.Span), time.GetTimestamp());
    }

    private async Task<ReadOnlyMemory<byte>> QueryAsync(string prefix, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = prefix, ["format"] = "json" };
        var result = await client.Monitors.CommandAsync(command.ToJsonString(), default, QueryTimeout, cancellationToken);
        return result.IsSuccess ? result.Output : throw Failure(prefix, result);
    }

    /// <summary>What is large and rarely changes.</summary>
    private sealed record Details(
        Dictionary<string, Dictionary<string, string>> Metadata, SnapshotOption[] Options, string Health, long Timestamp)
    {
        public DaemonFacts Describe(EntityName daemon) => Metadata.GetValueOrDefault($"{daemon}") is { } values
            ? new DaemonFacts(
                Release: CephBuild.Parse(values.GetValueOrDefault("ceph_version", ""))?.Release,
                Hostname: values.GetValueOrDefault("hostname"))
            : default;
    }
}
