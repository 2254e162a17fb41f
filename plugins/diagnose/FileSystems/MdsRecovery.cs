using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose.FileSystems;

/// <summary>Decides whether an MDS that takes over a rank is making progress.</summary>
internal static partial class MdsRecovery
{
    /// <summary>It covers a beacon of the MDS and the monitors' next health report.</summary>
    public static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(12);

    private const string DeadClients = "A dead client holds it up for mds_reconnect_timeout, and an NFS gateway for its session's "
        + "timeout. Restart such a client. Evicting it also ends the wait, but loses the data that it has not written. ";

    private static readonly TimeSpan MaxTimeInState = TimeSpan.FromMinutes(5);

    /// <summary>The ranks pass these states together, so a missing or slower rank holds the others back.</summary>
    public static bool WaitsForOtherRank(FileSystem system, Mds mds) =>
        mds.State is "up:resolve" or "up:rejoin"
        && (system.LacksMds || system.Damaged.Count > 0
            || system.Daemons.Exists(static other => other.LaggySince is not null || other.State is "up:replay" or "up:reconnect"));

    /// <param name="isLoop">Whether the rank's earlier takeovers have failed, so that waiting is no cure.</param>
    public static async Task<Finding> DescribeAsync(ClusterData cluster, FileSystem system, Mds mds, MdsReports reports, bool isLoop)
    {
        var age = await cluster.GetNowAsync() - system.Modified;
        var evidence = reports.Of(mds, MdsReports.ReplayTime);
        var advances = await AdvancesAsync(cluster, mds, evidence);
        if (age > TimeSpan.Zero)
        {
            evidence.Add($"It has been in this state for at least {Wording.Duration(age.Value)}.");
        }

        evidence.Add(advances is null
            ? "Its progress is not known."
            : $"Its position in the journal has {(advances.Value ? "" : "not ")}changed in {Wording.Duration(SampleInterval)}.");
        var isStuck = !advances ?? age > MaxTimeInState;
        var waitsForClients = mds.State is "up:reconnect" or "up:clientreplay";
        evidence.AddRange(waitsForClients ? await FindAbsentClientsAsync(cluster, mds) : []);
        var check = waitsForClients ? "look for a dead client in its sessions" : "check its memory, its log and its status";
        var advice = isStuck || isLoop ? $"To see what holds it up, {check}."
            : advances is null ? Wording.Wait(MaxTimeInState - (age ?? TimeSpan.Zero), "it is still in this state", check)
            : Wording.Wait(MaxTimeInState, "the replay has stopped advancing", check);
        var cause = $"{mds.Name} is taking over rank {mds.Rank}, and {(isStuck ? "seems to be stuck" : "is")} in the state {mds.State}.";
        return new Finding(isStuck ? "MDS_RECOVERY_STUCK" : "MDS_RECOVERING", Harm.BlockedIo, mds.Name, cause)
        {
            Evidence = evidence,
            Affects = system.ClientsWait,
            Advice = $"{advice} {(waitsForClients ? DeadClients : "")}'ceph tell' needs the capability mds 'allow *'. "
                + "A restart begins the recovery again, and resetting the journal loses metadata.",
            Fix = waitsForClients ? Wording.Ceph("tell", mds.Name, "session", "ls")
                : isStuck ? Wording.Ceph("tell", mds.Name, "status") : null,
            Link = FileSystem.Troubleshooting,
            Explains = ["FS_DEGRADED", .. reports.Explain(mds, MdsReports.ReplayTime, MdsReports.Trim, MdsReports.SlowRequest)],
        };
    }

    /// <summary>After the reconnect, Ceph still waits for the sessions with a timeout of their own that have not returned.</summary>
    private static async Task<IEnumerable<string>> FindAbsentClientsAsync(ClusterData cluster, Mds mds)
    {
        try
        {
            var sessions = await cluster.QueryAsync(CephTarget.Mds(mds.Id), new() { ["prefix"] = "session ls" });
            var isReconnect = mds.State == "up:reconnect";
            var clients = from session in sessions.Items()
                          let client = session.At("client_metadata")
                          where isReconnect ? session.At("reconnecting").ValueKind == JsonValueKind.True : client.Text("timeout") != ""
                          select $"client.{session.Text("id")} on {client.Text("hostname", "an unknown host")}";
            var statement = isReconnect ? "It waits for the reconnect of" : "It may wait for a session with its own timeout:";
            return clients.Any() ? [$"{statement} {Wording.List(clients)}."] : [];
        }
        catch (MissingDataException error)
        {
            return [$"Its clients were not examined: {error.Message.TrimEnd('.')}."];
        }
    }

    /// <summary>Null if it is unknown. A read-only key sees the progress only in a health check, which Ceph 20 has introduced.</summary>
    private static async Task<bool?> AdvancesAsync(ClusterData cluster, Mds mds, List<string> reported)
    {
        if (reported is not [var before] || !await cluster.IsLiveAsync())
        {
            return null;
        }

        var health = await cluster.OnceAsync("later health report", async () =>
        {
            await Task.Delay(SampleInterval, cluster.Host.Time, cluster.CancellationToken);
            return (await cluster.Host.GetAsync<HealthDocument>(cluster.CancellationToken)).ReadReport();
        });
        var details = health.Checks.GetValueOrDefault(MdsReports.ReplayTime)?.Detail ?? [];
        var after = details.FirstOrDefault(detail => MdsReports.IsFrom(mds, detail.Message))?.Message ?? "";

        // The message includes the elapsed time, so an identical one is not a new report.
        return after == before ? null : Percentage().Match(before).Value != Percentage().Match(after).Value;
    }

    [GeneratedRegex(@"\S+% complete")]
    private static partial Regex Percentage();
}
