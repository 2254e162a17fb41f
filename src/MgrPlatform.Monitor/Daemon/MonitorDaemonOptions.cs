using System.Net;
using MgrPlatform.Configuration;
using MgrPlatform.Consensus;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>The startup options of a <see cref="MonitorDaemon"/>.</summary>
public sealed record MonitorDaemonOptions
{
    public required string Name { get; init; }

    public required MonitorDirectory Directory { get; init; }

    /// <summary>Finds where a joining monitor listens. It is not called for a monitor that is in the monmap.</summary>
    public Func<EntityAddressVector> FindJoiningAddresses { get; init; } = static () => EntityAddressVector.Empty;

    /// <summary>
    /// <c>public_bind_addr</c>: where to listen if the address in the monmap is forwarded to this host. Port 0 keeps the monmap's port.
    /// </summary>
    public IPEndPoint? BindAddress { get; init; }

    /// <summary>Monitors to probe in addition to those in the monmap.</summary>
    public IReadOnlyList<EntityAddressVector> Hints { get; init; } = [];

    public MonitorOptions Monitor { get; init; } = new();

    public QuorumOptions Quorum { get; init; } = new() { SyncPrefixes = MonitorServices.SyncPrefixes };

    /// <summary>
    /// By default, the number of clients is limited only by the open-file limit. A monitor's replies are small, so a client that
    /// fills its outbox has stopped reading. It is disconnected, and resumes where it left off when it reconnects.
    /// </summary>
    public MessengerOptions Messenger { get; init; } = (MessengerOptions.Default with
    {
        Outbox = new SessionLimits(Messages: 4096, Bytes: 64 * 1024 * 1024),
        HeldTotal = 512 * 1024 * 1024,
        TicksPerLossyCheck = 4,
    }).Within(OpenFiles.Limit);

    /// <summary>The connection modes that clients may use.</summary>
    public IReadOnlyList<ConnectionMode> Modes { get; init; } = [ConnectionMode.Secure, ConnectionMode.Crc];

    /// <summary>
    /// The capacity of the loop's input queue. Clients have a separate queue of the same capacity. Connections are not read while
    /// their queue is full.
    /// </summary>
    public int QueueLength { get; init; } = 8192;

    /// <summary>The limit for all queued client messages, in bytes. It corresponds to Ceph's <c>mon_client_bytes</c>.</summary>
    public long ClientBytes { get; init; } = 100 * 1024 * 1024;

    /// <summary>The maximum number of queued messages per client.</summary>
    public int PerClient { get; init; } = 128;

    /// <summary>Whether to extend the timeouts for other monitors while this host is overloaded.</summary>
    public bool IsPatient { get; init; }

    /// <summary>Receives the cluster log, in addition to the store.</summary>
    public IClusterLogSink? ClusterLog { get; init; }

    /// <summary>
    /// Returns a copy in which a monitor counts as down only after <paramref name="grace"/> of silence. It is meant for monitors
    /// that share a busy host.
    /// </summary>
    public MonitorDaemonOptions WithGrace(TimeSpan grace) => this with
    {
        Quorum = Quorum with
        {
            PingGrace = grace, LeaseAckTimeoutFactor = grace / Quorum.Lease, AcceptTimeoutFactor = grace / Quorum.Lease,
        },
    };

    /// <summary>Returns a copy with the monitor and quorum options taken from <paramref name="config"/>.</summary>
    public MonitorDaemonOptions With(ConfigSnapshot config) =>
        this with { Monitor = MonitorSettings.Apply(Monitor, config), Quorum = MonitorSettings.Apply(Quorum, config) };

    /// <summary>Sets an option at <see cref="ConfigLevel.Startup"/>.</summary>
    /// <param name="setting"><c>name=value</c>, as given after <c>-o</c>.</param>
    /// <param name="error">The reason if the setting is rejected.</param>
    public bool TryApply(string setting, out MonitorDaemonOptions changed, out string error)
    {
        changed = this;
        if (setting.Split('=', 2) is not [var name, var text] || ConfigSchema.Find(name) is null)
        {
            error = $"'{setting}' is not NAME=VALUE with a known option, such as mon_lease=1; 'ceph config ls' lists the options";
            return false;
        }

        var config = Monitor.Config.With(ConfigLevel.Startup, name, text);
        var problem = config.Problems.FirstOrDefault(problem => problem.Name == name && problem.Level == ConfigLevel.Startup);
        error = problem is null ? "" : $"'{setting}': {problem.Error}";
        changed = problem is null ? With(config) : this;
        return problem is null;
    }
}
