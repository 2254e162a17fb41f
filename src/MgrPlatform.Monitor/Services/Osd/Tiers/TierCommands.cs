using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Monitor.Services.Osd.Tiers;

/// <summary>
/// The <c>osd tier</c> commands, which make one pool the cache tier of a base pool. A tier that is also the overlay receives the
/// clients' requests for the base pool.
/// </summary>
internal sealed class TierCommands(OsdMapWriter writer)
{
    private const string IsNow = "is now (or already was)";

    private PendingOsdMap Pending => writer.Pending;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new TierCommands(writer);
        return new CommandHandlers()
            .Write("osd tier add", handlers.Add)
            .Write("osd tier add-cache", handlers.AddCache)
            .Write("osd tier rm", handlers.Remove)
            .Write("osd tier remove", handlers.Remove)
            .Write("osd tier cache-mode", handlers.SetMode)
            .Write("osd tier set-overlay", handlers.SetOverlay)
            .Write("osd tier rm-overlay", handlers.RemoveOverlay)
            .Write("osd tier remove-overlay", handlers.RemoveOverlay)
            .Commands;
    }

    private static CacheMode ModeOf(string name) =>
        name.All(char.IsAsciiLetter) && Enum.TryParse<CacheMode>(name, ignoreCase: true, out var mode)
            ? mode
            : throw new CommandException(Errno.Invalid, $"'{name}' is not a valid cache mode");

    private CommandOutcome Add(CommandCall call)
    {
        var (basePool, tier) = (Find(call, "pool"), Find(call, "tierpool"));
        if (tier.Pool.TierOf != basePool.Id)
        {
            CheckJoin(basePool, tier, call.Arguments.Flag("force_nonempty"));
            Join(basePool, tier);
        }

        return CommandOutcome.AfterCommit($"pool {tier} {IsNow} a tier of {basePool}");
    }

    private CommandOutcome AddCache(CommandCall call)
    {
        var (basePool, tier) = (Find(call, "pool"), Find(call, "tierpool"));
        if (tier.Pool.TierOf == basePool.Id)
        {
            return Add(call);
        }

        CheckJoin(basePool, tier, isForced: false);
        CheckNoOtherOverlay(basePool, tier);
        var config = writer.Context.Config;
        var cache = TierSettings.WithDefaults(tier.Pool, config) with
        {
            CacheMode = (byte)ModeOf(config.Get(MonitorKeys.CacheMode)),
            TargetMaxBytes = checked((ulong)call.Arguments.Integer("size")),
        };
        Join(basePool, tier with { Pool = cache });
        Redirect(basePool.Id, tier.Id, tier.Id);
        return CommandOutcome.AfterCommit($"pool {tier} {IsNow} a cache tier of {basePool}");
    }

    private void CheckJoin(NamedPool basePool, NamedPool tier, bool isForced)
    {
        const string OneLevel = "multiple tiers are not yet supported.";
        Refuse.If(basePool.Id == tier.Id, Errno.Invalid, $"pool {tier} cannot be a tier of itself");
        Refuse.If(writer.IsUsedByFilesystem(tier.Id), Errno.Busy, $"pool {tier} is in use by CephFS");
        Refuse.If(
            basePool.Pool.TierOf >= 0, Errno.Invalid, $"pool {basePool} is already a tier of {NameOf(basePool.Pool.TierOf)}, {OneLevel}");
        Refuse.If(tier.Pool.Tiers.Count > 0, Errno.Invalid, $"pool {tier} has tiers already; {OneLevel}");
        Refuse.If(tier.Pool.TierOf >= 0, Errno.Invalid, $"tier pool {tier} is already a tier of {NameOf(tier.Pool.TierOf)}");
        var contents = writer.ContentsOf(tier.Id);
        Refuse.If(contents.HasObjects && !isForced, Errno.NotEmpty, $"tier pool {tier} is not empty; --force-nonempty to force");
        Refuse.If(tier.Pool.Type == PoolType.Erasure, Errno.NotSupported, $"tier pool {tier} is an ec pool, which cannot be a tier");

        // A tier shares the snapshot IDs of its base pool, and its own IDs would collide with them.
        Refuse.If(
            tier.Pool.Snaps.Count > 0 || tier.Pool.SnapSequence > basePool.Pool.SnapSequence,
            Errno.NotEmpty,
            $"tier pool {tier} has snapshot state; it cannot be added as a tier without breaking the pool");
        Refuse.If(contents.MayHaveMore && !isForced, Errno.Busy, $"tier pool {tier} may not be empty: {PoolContents.MissingStatistics}");
    }

    private void Join(NamedPool basePool, NamedPool tier)
    {
        Pending.NewPools[basePool.Id] =
            basePool.Pool with { Tiers = [.. basePool.Pool.Tiers.Append((ulong)tier.Id).Order()], SnapEpoch = Pending.Epoch };
        Pending.NewPools[tier.Id] = tier.Pool with { TierOf = basePool.Id };
    }

    private CommandOutcome Remove(CommandCall call)
    {
        var (basePool, tier) = (Find(call, "pool"), Find(call, "tierpool"));
        CheckFilesystemAllowsRemoval(basePool);
        if (tier.Pool.TierOf == basePool.Id)
        {
            Refuse.If(
                writer.IsUsedByFilesystem(basePool.Id) && tier.Mode == CacheMode.WriteBack,
                Errno.Busy,
                $"pool {basePool} is in use by CephFS, and this tier is still in use as a writeback cache: change its mode, and flush it");
            Refuse.If(
                basePool.Pool.ReadTier == tier.Id,
                Errno.Busy,
                $"tier pool {tier} is the overlay for {basePool}; please remove-overlay first");
            Pending.NewPools[basePool.Id] = basePool.Pool with { Tiers = [.. basePool.Pool.Tiers.Except([(ulong)tier.Id])] };
            Pending.NewPools[tier.Id] = TierSettings.Cleared(tier.Pool) with
            {
                TierOf = -1, Flags = tier.Pool.Flags | (tier.Mode == CacheMode.None ? PoolFlags.None : PoolFlags.IncompleteClones),
            };
        }

        return CommandOutcome.AfterCommit($"pool {tier} {IsNow} not a tier of {basePool}");
    }

    private CommandOutcome SetMode(CommandCall call)
    {
        var (tier, name) = (Find(call, "pool"), call.Arguments.String("mode"));
        var mode = ModeOf(name);
        Refuse.If(tier.Pool.TierOf < 0, Errno.Invalid, $"pool {tier} is not a tier");
        Refuse.If(
            mode is CacheMode.Forward or CacheMode.ReadForward, Errno.PermissionDenied, $"'{name}' is no longer a supported cache mode");
        Refuse.If(
            mode == CacheMode.ReadOnly && !call.Arguments.Flag("yes_i_really_mean_it"),
            Errno.PermissionDenied,
            $"'{name}' is not a well-supported cache mode and may corrupt your data.  pass --yes-i-really-mean-it to force.");

        // The modes none and readonly never flush, so dirty objects would not reach the base pool.
        if (mode is CacheMode.None or CacheMode.ReadOnly && tier.Mode is not (CacheMode.None or CacheMode.ReadOnly))
        {
            var unable = $"unable to set cache-mode '{name}' on";
            Refuse.If(tier.Mode == CacheMode.WriteBack, Errno.Invalid, $"{unable} a 'writeback' pool; only 'proxy','readproxy' allowed.");
            var contents = writer.ContentsOf(tier.Id);
            Refuse.If(contents.Stats[ObjectStat.ObjectsDirty] > 0, Errno.Busy, $"{unable} pool {tier}: dirty objects found");
            Refuse.If(contents.MayHaveMore, Errno.Busy, $"{unable} pool {tier}: {PoolContents.MissingStatistics}");
        }

        Pending.NewPools[tier.Id] = tier.Pool with { CacheMode = (byte)mode, Flags = tier.Pool.Flags | PoolFlags.IncompleteClones };
        var isStillOverlay = mode == CacheMode.None && Pending.FindPool(tier.Pool.TierOf)!.ReadTier == tier.Id;
        return CommandOutcome.AfterCommit(
            $"set cache-mode for pool {tier} to {name}"
            + (isStillOverlay ? " (WARNING: pool is still configured as read or write tier)" : ""));
    }

    private CommandOutcome SetOverlay(CommandCall call)
    {
        var (basePool, tier) = (Find(call, "pool"), Find(call, "overlaypool"));
        Refuse.If(tier.Pool.TierOf != basePool.Id, Errno.Invalid, $"tier pool {tier} is not a tier of {basePool}");
        CheckNoOtherOverlay(basePool, tier);
        Redirect(basePool.Id, tier.Id, tier.Id);
        return CommandOutcome.AfterCommit(
            $"overlay for {basePool} {IsNow} {tier}"
            + (tier.Mode == CacheMode.None ? " (WARNING: overlay pool cache_mode is still NONE)" : ""));
    }

    private CommandOutcome RemoveOverlay(CommandCall call)
    {
        var basePool = Find(call, "pool");
        if (basePool.Pool.ReadTier >= 0)
        {
            CheckFilesystemAllowsRemoval(basePool);
            Redirect(basePool.Id, basePool.Pool.ReadTier, -1);
        }

        return CommandOutcome.AfterCommit($"there {IsNow} no overlay for {basePool}");
    }

    private void CheckNoOtherOverlay(NamedPool basePool, NamedPool tier) => Refuse.If(
        basePool.Pool.ReadTier >= 0 && basePool.Pool.ReadTier != tier.Id,
        Errno.Invalid,
        $"pool {basePool} has overlay {NameOf(basePool.Pool.ReadTier)}; please remove-overlay first");

    private void CheckFilesystemAllowsRemoval(NamedPool basePool) => Refuse.If(
        writer.IsUsedByFilesystem(basePool.Id) && !FsPools.CanOverwrite(basePool.Pool),
        Errno.Busy,
        $"pool {basePool} does not allow EC overwrites and is in use by CephFS via its tier");

    /// <summary>Sets the base pool's overlay (-1 for none), and makes clients resend their in-flight requests to both pools.</summary>
    private void Redirect(long basePool, long tier, long overlay)
    {
        PgPool WithForcedResend(long id) => Pending.FindPool(id)! with
        {
            LastForceOpResend = Pending.Epoch, LastForceOpResendPrenautilus = Pending.Epoch, LastForceOpResendPreluminous = Pending.Epoch,
        };
        Pending.NewPools[basePool] = WithForcedResend(basePool) with { ReadTier = overlay, WriteTier = overlay };
        Pending.NewPools[tier] = WithForcedResend(tier);
    }

    private string NameOf(long id) => $"'{Pending.PoolNames().GetValueOrDefault(id)}'";

    private NamedPool Find(CommandCall call, string argument)
    {
        var (id, pool) = Pending.Pool(call.Arguments.String(argument));
        return new NamedPool(id, call.Arguments.String(argument), pool);
    }

    private sealed record NamedPool(long Id, string Name, PgPool Pool)
    {
        public CacheMode Mode => (CacheMode)Pool.CacheMode;

        public override string ToString() => $"'{Name}'";
    }
}
