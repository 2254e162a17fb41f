using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The <c>osd_pool_default_*</c> options that no argument of <c>osd pool create</c> can express.</summary>
internal static class PoolDefaults
{
    private const double Micro = 1_000_000;

    // The other flags describe a pool's state, or need checks that only 'osd pool set' makes.
    private const PoolFlags Settable = PoolFlags.HashPsPool | PoolFlags.NoDelete | PoolFlags.NoPgChange | PoolFlags.NoSizeChange
        | PoolFlags.WriteFadviseDontNeed | PoolFlags.NoScrub | PoolFlags.NoDeepScrub | PoolFlags.Bulk;

    public static PgPool Apply(PgPool pool, ConfigSnapshot config)
    {
        var flags = (PoolFlags)config.Get(MonitorKeys.PoolFlagBits) & Settable;
        var hash = config.Get(MonitorKeys.PoolHashesId) ? PoolFlags.HashPsPool : PoolFlags.None;
        return pool with
        {
            Flags = pool.Flags | flags | hash,
            FastRead = pool.Type == PoolType.Erasure && config.Get(MonitorKeys.PoolFastRead),
            UseGmtHitSet = config.Get(MonitorKeys.PoolUsesGmtHitSet),
            CacheTargetDirtyRatioMicro = ToMicro(config.Get(MonitorKeys.CacheDirtyRatio)),
            CacheTargetDirtyHighRatioMicro = ToMicro(config.Get(MonitorKeys.CacheDirtyHighRatio)),
            CacheTargetFullRatioMicro = ToMicro(config.Get(MonitorKeys.CacheFullRatio)),
            CacheMinFlushAge = config.Get(MonitorKeys.CacheMinFlushAge),
            CacheMinEvictAge = config.Get(MonitorKeys.CacheMinEvictAge),
        };
    }

    /// <summary>Returns the configured rule for replicated pools; null if none is configured.</summary>
    /// <exception cref="CommandException">The rule does not exist.</exception>
    public static int? FindRule(CrushMap crush, ConfigSnapshot config)
    {
        var rule = config.Get(MonitorKeys.PoolCrushRule);
        if (rule < 0)
        {
            return null;
        }

        return rule < crush.Rules.Count && crush.Rules[rule] is not null
            ? rule
            : throw new CommandException(Errno.NotFound, $"osd_pool_default_crush_rule is {rule}, but no CRUSH rule has this ID");
    }

    private static uint ToMicro(double ratio) => (uint)Math.Round(ratio * Micro);
}
