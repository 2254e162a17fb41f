using System.Globalization;

namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>The value that an option has in one daemon.</summary>
/// <param name="Who">The section of the configuration database that sets it, or null.</param>
/// <param name="IsLocal">It comes from the daemon's ceph.conf or arguments, which <c>ceph config set</c> does not override.</param>
internal sealed record ScrubOption(string Name, string Value, string? Who = null, bool IsLocal = false)
{
    public double Number => double.TryParse(Value, CultureInfo.InvariantCulture, out var number) ? number : 0;

    public bool IsDefault => Who is null && !IsLocal;

    public override string ToString() => FormattableString.Invariant($"{Name} = {Number:0.###}");
}

/// <param name="Release">The major version of Ceph.</param>
internal sealed record ScrubOsd(int Release, bool IsRotational);

/// <summary>The scrub options of the OSDs and of the active manager, with Ceph's defaults.</summary>
/// <param name="ofManager">Returns null for an option that is not set.</param>
/// <param name="ofOsd">Returns null for an option that is not set.</param>
internal sealed class ScrubOptions(
    Func<string, ScrubOption?> ofManager, Func<int, string, ScrubOption?> ofOsd, Func<int, ScrubOsd> describe)
{
    private const int Quincy = 17;
    private const int Reef = 18;
    private const int Tentacle = 20;

    private readonly Dictionary<(int Osd, string Name), ScrubOption> _ofOsds = [];

    public static double DefaultRatio(ScrubKind kind) => kind == ScrubKind.Deep ? 0.75 : 0.5;

    public ScrubOption OfManager(string name) => ofManager(name) ?? new ScrubOption(name, Default(name, Tentacle));

    public ScrubOption Of(int osd, string name)
    {
        if (!_ofOsds.TryGetValue((osd, name), out var option))
        {
            option = ofOsd(osd, name) ?? new ScrubOption(name, Default(name, describe(osd).Release));
            _ofOsds[(osd, name)] = option;
        }

        return option;
    }

    public bool IsRotational(int osd) => describe(osd).IsRotational;

    /// <summary>
    /// Before 20.2, an OSD schedules only shallow scrubs, and makes one deep if a deep scrub is due. It also ignores the time window
    /// and the load for a PG that has had no scrub for <c>osd_scrub_max_interval</c>.
    /// </summary>
    public bool HasOneSchedule(int osd) => describe(osd).Release < Tentacle;

    private static string Default(string name, int release) => name switch
    {
        "mon_warn_pg_not_deep_scrubbed_ratio" => DefaultRatio(ScrubKind.Deep).ToString(CultureInfo.InvariantCulture),
        "mon_warn_pg_not_scrubbed_ratio" => DefaultRatio(ScrubKind.Shallow).ToString(CultureInfo.InvariantCulture),
        "osd_deep_scrub_interval" or "osd_scrub_max_interval" => "604800",
        "osd_scrub_min_interval" => "86400",
        "osd_scrub_interval_randomize_ratio" => "0.5",
        "osd_deep_scrub_interval_cv" => "0.2",
        "osd_scrub_begin_hour" or "osd_scrub_end_hour" or "osd_scrub_begin_week_day" or "osd_scrub_end_week_day" => "0",
        "osd_scrub_sleep" => "0",
        "osd_scrub_during_recovery" => "false",
        "osd_scrub_load_threshold" => release < Tentacle ? "0.5" : "10",
        "osd_max_scrubs" => release < Reef ? "1" : "3",
        "osd_op_queue" => release < Quincy ? "wpq" : "mclock_scheduler",
        "osd_mclock_max_capacity_iops_hdd" => "315",
        "osd_mclock_max_capacity_iops_ssd" => "21500",
        _ => throw new ArgumentException($"the default of {name} is not known", nameof(name)),
    };
}
