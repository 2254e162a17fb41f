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

/// <summary>How a monitor's process is started.</summary>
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

    /// <summary>Monitors to ask besides those of the map.</summary>
    public IReadOnlyList<EntityAddressVector> Hints { get; init; } = [];

    public MonitorOptions Monitor { get; init; } = new();

    public QuorumOptions Quorum { get; init; } = new() { SyncPrefixes = MonitorServices.SyncPrefixes };

    /// <summary>
    /// By default as many clients as the process has descriptors for. A monitor's answers are small: a client that has so much to read is
    /// not reading, and comes back to where it was.
    /// </summary>
    public MessengerOptions Messenger { get; init; } = (MessengerOptions.Default with
    {
        Outbox = new SessionLimits(Messages: 4096, Bytes: 64 * 1024 * 1024),
        HeldTotal = 512 * 1024 * 1024,
        TicksPerLossyCheck = 4,
    }).Within(OpenFiles.Limit);

    /// <summary>What clients may choose from.</summary>
    public IReadOnlyList<ConnectionMode> Modes { get; init; } = [ConnectionMode.Secure, ConnectionMode.Crc];

    /// <summary>Inputs that may wait for the loop, those of clients apart; beyond, connections are not read from.</summary>
    public int QueueLength { get; init; } = 8192;

    /// <summary>Of the clients' inputs, in bytes: Ceph's <c>mon_client_bytes</c>.</summary>
    public long ClientBytes { get; init; } = 100 * 1024 * 1024;

    /// <summary>Inputs of one client that may wait.</summary>
    public int PerClient { get; init; } = 128;

    /// <summary>It waits longer for other members while this machine is overloaded.</summary>
    public bool IsPatient { get; init; }

    /// <summary>Where the cluster log goes besides the store.</summary>
    public IClusterLogSink? ClusterLog { get; init; }

    /// <summary>The same for members that share a busy machine: only who is silent for so long counts as gone.</summary>
    public MonitorDaemonOptions WithGrace(TimeSpan grace) => this with
    {
        Quorum = Quorum with
        {
            PingGrace = grace, LeaseAckTimeoutFactor = grace / Quorum.Lease, AcceptTimeoutFactor = grace / Quorum.Lease,
        },
    };

    /// <summary>Starts the monitor with these options.</summary>
    public MonitorDaemonOptions With(ConfigSnapshot config) =>
        this with { Monitor = MonitorSettings.Apply(Monitor, config), Quorum = MonitorSettings.Apply(Quorum, config) };

    /// <summary>Sets an option at <see cref="ConfigLevel.Startup"/>.</summary>
    /// <param name="setting">As it is written after <c>-o</c>: <c>name=value</c>.</param>
    /// <param name="error">Why the setting is refused.</param>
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
