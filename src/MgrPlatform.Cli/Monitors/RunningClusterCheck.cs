using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Migration;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Monitors;

/// <summary>Finds what would prevent an import while the cluster still runs. It sends only commands that read.</summary>
internal sealed class RunningClusterCheck(ClusterClient client, MigrationReport report)
{
    // The default of mon_osdmap_full_prune_min.
    private const ulong EpochsBeforePruning = 10_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    // These options describe one host, so they are expected in ceph.conf and cause no warning.
    private static readonly string[] LocalOptions =
    [
        "admin_socket", "fsid", "keyring", "log_file", "mon_data", "mon_host", "mon_initial_members", "pid_file", "public_addr", "run_dir",
    ];

    public static async Task RunAsync(string? conf, MigrationReport report)
    {
        var source = CephConfigurationSource.FromEnvironment(new EntityName(EntityType.Client, "admin")) with { Path = conf };
        await using var client = await ClusterClient.ConnectAsync(
            CephConfiguration.Load(source), Timeout, NullLoggerFactory.Instance, CancellationToken.None);
        await new RunningClusterCheck(client, report).RunAsync();
    }

    private static string Text(JsonElement owner, string name) => owner.TryGetProperty(name, out var value) ? value.ToString() : "";

    private static string Json(string prefix, string format = "json") =>
        new JsonObject { ["prefix"] = prefix, ["format"] = format }.ToJsonString();

    private static CommandResult Checked(string command, CommandResult result) =>
        result.IsSuccess ? result : throw new MonitorStoreException($"{command} failed with error {result.Code}: {result.Status}");

    private static bool IsTooOld(JsonElement session)
    {
        // Releases before Mimic used the ServerNautilus bit for another feature.
        const Features Nautilus = Features.ServerNautilus | Features.ServerMimic;
        var features = (Features)session.GetProperty("con_features").GetUInt64();
        return features != Features.None && !features.HasFlag(Nautilus) && !features.IsOldKernel();
    }

    private static bool IsLegacyDaemon(JsonElement session) =>
        Text(session, "con_type") is "osd" or "mds" or "mgr" && Text(session.GetProperty("socket_addr"), "type") == "v1";

    private static string Describe(JsonElement session) =>
        $"{Text(session, "entity_name")} at {Text(session.GetProperty("socket_addr"), "addr")}";

    private async Task RunAsync()
    {
        // Subscribing also checks that mgrp can decode these maps.
        await client.Monitors.SubscribeAsync("mgrmap");
        await client.Monitors.SubscribeAsync("fsmap");
        await client.Monitors.SubscribeAsync("servicemap");
        var maps = await WaitForMapsAsync();
        var monMap = maps.MonMap!;
        if (monMap.PersistentFeatures.HasFlag(MonFeatures.MgrpFormat2))
        {
            throw new MonitorStoreException("this cluster already runs mgrp monitors");
        }

        ImportRules.CheckMonMap(monMap, report);
        var osdMap = ImportRules.CheckOsdMap((await SendAsync(Json("osd getmap"))).Output.ToArray(), report);
        await CheckOsdMapHistoryAsync();
        await CheckStatusAsync(maps.ServiceMap!);
        var options = (await QueryAsync("config dump")).EnumerateArray().Select(static option => Text(option, "name"));
        ImportRules.CheckOptions(options, maps.MgrMap!, osdMap.Daemons.RequireOsdRelease, report);
        await CheckCapsAsync();
        await CheckVersionsAsync();
        await CheckDeploymentAsync();
        await CheckEachMonitorAsync(monMap);
    }

    private async Task<ClusterMaps> WaitForMapsAsync()
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            return await client.Monitors.WhenAsync(
                static maps => maps is { MonMap: not null, MgrMap: not null, FsMap: not null, ServiceMap: not null } ? maps : null,
                timeout.Token);
        }
        catch (OperationCanceledException)
        {
            throw new MonitorStoreException(client.Monitors.Maps.Problem ?? "the monitors sent no maps; use the key of client.admin");
        }
    }

    private async Task CheckOsdMapHistoryAsync()
    {
        var (newest, oldest) = await client.Monitors.GetVersionAsync("osdmap", Timeout, CancellationToken.None);
        var reply = await SendAsync(new JsonObject { ["prefix"] = "osd getmap", ["epoch"] = oldest }.ToJsonString());
        ImportRules.CheckOldestOsdMap(oldest, reply.Output.ToArray(), report);
        if (newest - oldest > EpochsBeforePruning)
        {
            report.Warn("the import must rebuild pruned OSD maps; test that with --check --from on a copy of a store");
        }
    }

    private async Task CheckStatusAsync(ServiceMap services)
    {
        var status = await QueryAsync("status");

        // A gateway that is down has left the service map, but it raises a health check.
        var checks = status.GetProperty("health").GetProperty("checks").EnumerateObject();
        var hasGatewayCheck = checks.Any(static check => check.Name.StartsWith("NVMEOF_", StringComparison.Ordinal));
        report.RefuseIf(hasGatewayCheck || services.Services.ContainsKey("nvmeof"), ImportRules.GatewaysReason);

        // 'osd force-create-pg' creates a PG without a flag on its pool.
        var states = status.GetProperty("pgmap").GetProperty("pgs_by_state").EnumerateArray();
        report.RefuseIf(
            states.Any(static state => Text(state, "state_name").Contains("creating", StringComparison.Ordinal)),
            "PGs are being created; wait until they are active");
    }

    private async Task CheckCapsAsync()
    {
        var entities = new Dictionary<string, IReadOnlyDictionary<string, string>>();
        foreach (var entity in (await QueryAsync("auth ls")).GetProperty("auth_dump").EnumerateArray())
        {
            var caps = entity.GetProperty("caps").EnumerateObject();
            entities[Text(entity, "entity")] = caps.ToDictionary(static cap => cap.Name, static cap => cap.Value.ToString());
        }

        ImportRules.CheckCaps(entities, report);
    }

    private async Task CheckVersionsAsync()
    {
        var versions = await QueryAsync("versions");
        foreach (var kind in versions.EnumerateObject().Where(static kind => kind.Name is "mon" or "mgr" or "osd" or "mds"))
        {
            foreach (var version in kind.Value.EnumerateObject())
            {
                if (version.Name.Split(' ', '.') is ["ceph", "version", var major, ..]
                    && byte.TryParse(major, CultureInfo.InvariantCulture, out var release))
                {
                    ImportRules.CheckRelease((Release)release, $"a running {kind.Name}", report);
                }
            }
        }
    }

    private async Task CheckDeploymentAsync()
    {
        var monitors = (await QueryAsync("mon metadata")).EnumerateArray();
        report.RefuseAny(
            monitors.Where(static monitor => Text(monitor, "container_image").Length > 0).Select(static monitor => Text(monitor, "name")),
            "cephadm or Rook would start these monitors as ceph-mon again");
    }

    private async Task CheckEachMonitorAsync(MonMap map)
    {
        var quorum = (await QueryAsync("quorum_status")).GetProperty("quorum_names").EnumerateArray();
        var members = quorum.Select(static name => name.ToString()).ToList();
        report.WarnAny(map.Ranks.Except(members), "these monitors are not in the quorum and were not checked; retire their stores too");

        List<JsonElement> sessions = [];
        List<JsonProperty> options = [];
        foreach (var name in members)
        {
            sessions.AddRange((await TellAsync(name, "sessions")).EnumerateArray());
            options.AddRange((await TellAsync(name, "config diff")).GetProperty("diff").EnumerateObject());
            var counters = await TellAsync(name, "perf dump");
            report.RefuseIf(counters.TryGetProperty("leveldb", out _), $"mon.{name}: {ImportRules.BackendReason}");
        }

        report.RefuseAny(sessions.Where(IsTooOld).Select(Describe), "these clients are older than Ceph 14.2 or Linux 4.13");
        report.RefuseAny(sessions.Where(IsLegacyDaemon).Select(Describe), "these daemons use messenger v1; give them the v2 addresses");
        var withoutCephx = options.Where(static option => option.Name is "auth_cluster_required" or "auth_service_required")
            .Where(static option => !Text(option.Value, "final").Contains("cephx", StringComparison.Ordinal));
        report.RefuseAny(withoutCephx.Select(static option => option.Name), "mgrp monitors require cephx, but it is disabled by");
        var fromFile = options.Where(static option => option.Value.TryGetProperty("file", out _));
        report.WarnAny(
            fromFile.Select(static option => option.Name).Except(LocalOptions),
            "'mgrp mon run' does not read ceph.conf; start mgrp as ceph-mon, or run 'ceph config assimilate-conf' for");
    }

    private async Task<JsonElement> QueryAsync(string prefix) => JsonElement.Parse((await SendAsync(Json(prefix))).Output.Span);

    private async Task<CommandResult> SendAsync(string command) =>
        Checked(command, await client.Monitors.CommandAsync(command, default, Timeout, CancellationToken.None));

    private async Task<JsonElement> TellAsync(string monitor, string prefix)
    {
        var result = await client.Daemons.TellMonitorAsync(monitor, Json(prefix), default, Timeout, CancellationToken.None);
        return JsonElement.Parse(Checked($"tell mon.{monitor} {prefix}", result).Output.Span);
    }
}
