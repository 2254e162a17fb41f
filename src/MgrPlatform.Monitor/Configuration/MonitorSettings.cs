using System.Globalization;
using MgrPlatform.Configuration;
using MgrPlatform.Consensus;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>
/// The options of a monitor's process under Ceph's names, as they stand on a command line: <c>mon_lease=1</c>, in seconds. All but the
/// quorum's own, which must be the same everywhere, can also be set with <c>config set</c> while it runs.
/// </summary>
public static class MonitorSettings
{
    private static readonly SortedDictionary<string, Func<QuorumOptions, double, QuorumOptions>> OfQuorum = new(StringComparer.Ordinal)
    {
        ["mon_lease"] = static (options, value) => options with { Lease = Seconds(value) },
        ["mon_election_timeout"] = static (options, value) => options with { ElectionTimeout = Seconds(value) },
        ["mon_probe_timeout"] = static (options, value) => options with { ProbeTimeout = Seconds(value) },
    };

    private static readonly SortedDictionary<string, Func<MonitorOptions, double, MonitorOptions>> OfMonitor = new(StringComparer.Ordinal)
    {
        ["mon_tick_interval"] = static (options, value) => options with { TickInterval = Seconds(Math.Max(value, 0.1)) },
        ["mon_mgr_beacon_grace"] = static (options, value) => options with { ManagerBeaconGrace = Seconds(value) },
        ["mon_mgr_mkfs_grace"] = static (options, value) => options with { ManagerMkfsGrace = Seconds(value) },
        ["mon_mgr_inactive_grace"] = static (options, value) => options with { ManagerInactiveGrace = Seconds(value) },
        ["mon_mgr_digest_period"] = static (options, value) => options with { DigestPeriod = Seconds(value) },
        ["auth_mon_ticket_ttl"] = static (options, value) => options with { AuthTicketLifetime = Seconds(Math.Max(value, 1)) },
        ["auth_service_ticket_ttl"] = static (options, value) => options with { ServiceTicketLifetime = Seconds(Math.Max(value, 1)) },
        ["mon_data_avail_warn"] = static (options, value) => options with { DataAvailableWarn = (int)value },
        ["mon_data_avail_crit"] = static (options, value) => options with { DataAvailableCritical = (int)value },
        ["mon_data_size_warn"] = static (options, value) => options with { DataSizeWarn = (long)value },
        ["mon_clock_drift_allowed"] = static (options, value) => options with { ClockDriftAllowed = Seconds(value) },
        ["mon_config_key_max_entry_size"] = static (options, value) => options with { ConfigKeyMaxEntrySize = (int)value },
        ["mon_max_log_epochs"] = static (options, value) => options with { LogVersionsKept = (ulong)value },
        ["paxos_propose_interval"] = static (options, value) => options with { OsdProposeInterval = Seconds(Math.Min(value, 60)) },
        ["paxos_min_wait"] = static (options, value) => options with { OsdProposeDelay = Seconds(Math.Min(value, 60)) },
        ["mds_beacon_grace"] = static (options, value) => options with
        {
            Filesystems = options.Filesystems with { BeaconGrace = Seconds(value) },
        },
    };

    private static readonly SortedDictionary<string, Func<OsdMapOptions, double, OsdMapOptions>> OfOsds = new(StringComparer.Ordinal)
    {
        ["osd_pool_default_size"] = static (options, value) => options with { PoolDefaultSize = (byte)Math.Clamp(value, 1, 10) },
        ["osd_pool_default_min_size"] = static (options, value) => options with { PoolDefaultMinSize = (byte)Math.Clamp(value, 0, 10) },
        ["osd_pool_default_pg_num"] = static (options, value) => options with { PoolDefaultPgCount = (uint)Math.Clamp(value, 1, 65536) },
        ["osd_crush_chooseleaf_type"] = static (options, value) => options with { ChooseLeafType = (int)Math.Clamp(value, 0, 11) },
        ["mon_max_pool_pg_num"] = static (options, value) => options with { MaxPoolPgCount = (uint)Math.Clamp(value, 1, uint.MaxValue) },
        ["mon_osd_max_initial_pgs"] = static (options, value) => options with { MaxInitialPgs = (uint)Math.Min(value, uint.MaxValue) },
        ["mon_osd_max_creating_pgs"] = static (options, value) => options with { MaxCreatingPgs = (int)Math.Clamp(value, 1, int.MaxValue) },
        ["mon_max_pg_per_osd"] = static (options, value) => options with { MaxPgPerOsd = (uint)Math.Clamp(value, 1, uint.MaxValue) },
        ["mon_allow_pool_delete"] = static (options, value) => options with { AllowPoolDelete = value != 0 },
        ["mon_allow_pool_size_one"] = static (options, value) => options with { AllowPoolSizeOne = value != 0 },
        ["osd_heartbeat_grace"] = static (options, value) => options with { HeartbeatGrace = Seconds(value) },
        ["mon_osd_min_down_reporters"] = static (options, value) => options with { MinDownReporters = (int)value },
        ["mon_osd_down_out_interval"] = static (options, value) => options with
        {
            DownOutInterval = value > 0 ? Seconds(value) : TimeSpan.MaxValue,
        },
        ["mon_osd_min_in_ratio"] = static (options, value) => options with { MinInRatio = value },
        ["mon_osd_min_up_ratio"] = static (options, value) => options with { MinUpRatio = value },
        ["mon_osd_report_timeout"] = static (options, value) => options with { ReportTimeout = Seconds(value) },
    };

    private static readonly SortedDictionary<string, Func<OsdMapOptions, string, OsdMapOptions>> OfWords = new(StringComparer.Ordinal)
    {
        ["osd_pool_default_pg_autoscale_mode"] = static (options, word) => options with
        {
            PoolDefaultAutoscaleMode = PgAutoscaleModes.Find(word) ?? PgAutoscaleMode.On,
        },
        ["osd_pool_default_erasure_code_profile"] = static (options, words) => options with { DefaultErasureCodeProfile = words },
        ["mon_osd_reporter_subtree_level"] = static (options, word) => options with { ReporterSubtreeLevel = word },
        ["mon_osd_down_out_subtree_limit"] = static (options, word) => options with { DownOutSubtreeLimit = word },
    };

    public static IReadOnlyCollection<string> Names { get; } = [.. OfQuorum.Keys, .. OfMonitor.Keys, .. OfOsds.Keys, .. OfWords.Keys];

    internal static bool IsOfQuorum(string name) => OfQuorum.ContainsKey(name);

    /// <summary>With what the operator has set; what is no value of an option leaves it as it is.</summary>
    internal static MonitorOptions Apply(MonitorOptions options, IEnumerable<KeyValuePair<string, string>> configured)
    {
        var quorum = new QuorumOptions { SyncPrefixes = [] }; // Thrown away: these hold from the start only.
        foreach (var (name, text) in configured.Where(static option => Names.Contains(option.Key)))
        {
            Apply(name, text, ref options, ref quorum);
        }

        return options;
    }

    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <returns>Why it is no value of the option; null when it was taken.</returns>
    internal static string? Apply(string name, string text, ref MonitorOptions options, ref QuorumOptions quorum)
    {
        var option = ConfigSchema.Find(name)!;
        var isCephs = ConfigValue.TryParse(option, text, out var normal, out var error);
        if (OfWords.TryGetValue(name, out var set))
        {
            options = isCephs ? options with { Osds = set(options.Osds, normal) } : options;
            return isCephs ? null : error;
        }

        // Besides what Ceph takes, any plain number: parts of a second, where it knows only whole ones.
        if ((Number(text) ?? (isCephs ? Number(normal switch { "true" => "1", "false" => "0", _ => normal }) : null)) is not { } value)
        {
            return $"the value must be a number{(option.Type == "bool" ? ", 'true' or 'false'" : "")}";
        }

        quorum = OfQuorum.GetValueOrDefault(name)?.Invoke(quorum, value) ?? quorum;
        options = OfMonitor.GetValueOrDefault(name)?.Invoke(options, value) ?? options;
        options = options with { Osds = OfOsds.GetValueOrDefault(name)?.Invoke(options.Osds, value) ?? options.Osds };
        return null;
    }

    private static double? Number(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && value >= 0 && double.IsFinite(value)
            ? value
            : null;

    /// <summary>What is longer than a lifetime is one: no operator's slip of the pen may end a monitor.</summary>
    private static TimeSpan Seconds(double value) => TimeSpan.FromSeconds(Math.Clamp(value, 0, 3e9));
}
