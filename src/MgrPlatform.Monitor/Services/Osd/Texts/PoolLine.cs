using System.Globalization;
using System.Text;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Monitor.Services.Osd.Texts;

/// <summary>
/// A pool in one line, as <c>osd dump</c> and <c>osd pool ls detail</c> print it; its snapshots follow in lines of their own.
/// </summary>
internal static class PoolLine
{
    public static string Of(OsdMap map, long id)
    {
        var pool = map.Client.Pools[id];
        var name = map.Client.PoolNames.TryGetValue(id, out var known) ? known : "<unknown>";
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"pool {id} '{name}' {Type(pool)} size {pool.Size} min_size {pool.MinSize}");
        text.Append(
            CultureInfo.InvariantCulture,
            $" crush_rule {pool.CrushRule} object_hash rjenkins pg_num {pool.PgCount} pgp_num {pool.PgpCount}");
        AppendIf(text, pool.PgCountTarget != pool.PgCount, $" pg_num_target {pool.PgCountTarget}");
        AppendIf(text, pool.PgpCountTarget != pool.PgpCount, $" pgp_num_target {pool.PgpCountTarget}");
        AppendIf(text, pool.PgCountPending != pool.PgCount, $" pg_num_pending {pool.PgCountPending}");
        text.Append(CultureInfo.InvariantCulture, $" autoscale_mode {pool.AutoscaleMode.ToName()}");
        text.Append(CultureInfo.InvariantCulture, $" last_change {pool.LastChange}");
        AppendIf(
            text,
            pool.LastForceOpResend + pool.LastForceOpResendPrenautilus + pool.LastForceOpResendPreluminous > 0,
            $" lfor {pool.LastForceOpResend}/{pool.LastForceOpResendPrenautilus}/{pool.LastForceOpResendPreluminous}");
        AppendIf(text, pool.Auid != 0, $" owner {pool.Auid}");
        AppendIf(text, pool.Flags != 0, $" flags {string.Join(',', OsdFlagNames.ToPoolFlagNames(pool.Flags))}");
        AppendIf(text, pool.QuotaMaxBytes > 0, $" max_bytes {pool.QuotaMaxBytes}");
        AppendIf(text, pool.QuotaMaxObjects > 0, $" max_objects {pool.QuotaMaxObjects}");
        AppendIf(text, pool.Tiers.Count > 0, $" tiers {string.Join(',', pool.Tiers)}");
        AppendIf(text, pool.TierOf >= 0, $" tier_of {pool.TierOf}");
        AppendIf(text, pool.ReadTier >= 0, $" read_tier {pool.ReadTier}");
        AppendIf(text, pool.WriteTier >= 0, $" write_tier {pool.WriteTier}");
        AppendIf(text, pool.CacheMode != 0, $" cache_mode {((CacheMode)pool.CacheMode).ToName()}");
        AppendIf(text, pool.TargetMaxBytes > 0, $" target_bytes {pool.TargetMaxBytes}");
        AppendIf(text, pool.TargetMaxObjects > 0, $" target_objects {pool.TargetMaxObjects}");
        text.Append(Tiers.TierSettings.Describe(pool));
        text.Append(CultureInfo.InvariantCulture, $" stripe_width {pool.StripeWidth}");
        AppendIf(text, pool.ExpectedObjects > 0, $" expected_num_objects {pool.ExpectedObjects}");
        AppendIf(text, pool.FastRead, $" fast_read 1");
        AppendOptions(text, pool);
        AppendIf(text, pool.Applications.Count > 0, $" application {string.Join(',', pool.Applications.Keys)}");
        return text.ToString();
    }

    public static IEnumerable<string> Snapshots(PgPool pool)
    {
        foreach (var (id, snap) in pool.Snaps)
        {
            yield return $"\tsnap {id} '{snap.Name}' {snap.Stamp}";
        }

        if (pool.RemovedSnaps.Count > 0)
        {
            yield return $"\tremoved_snaps [{string.Join(',', pool.RemovedSnaps.Select(Interval))}]";
        }
    }

    public static string Interval(SnapInterval interval) => $"{interval.Start:x}~{interval.Length:x}";

    private static string Type(PgPool pool) => pool.Type == PoolType.Erasure ? $"erasure profile {pool.ErasureCodeProfile}" : "replicated";

    private static void AppendOptions(StringBuilder text, PgPool pool)
    {
        foreach (var (option, value) in pool.Options.Values.OrderBy(static pair => PoolOptions.ToName(pair.Key), StringComparer.Ordinal))
        {
            var shown = value.Kind switch
            {
                PoolOptionKind.Text => value.Text,
                PoolOptionKind.Integer => value.Integer.ToString(CultureInfo.InvariantCulture),
                _ => NumberFormat.Number(value.Real),
            };
            text.Append(' ').Append(PoolOptions.ToName(option)).Append(' ').Append(shown);
        }
    }

    private static void AppendIf(StringBuilder text, bool condition, FormattableString field)
    {
        if (condition)
        {
            text.Append(field.ToString(CultureInfo.InvariantCulture));
        }
    }
}
