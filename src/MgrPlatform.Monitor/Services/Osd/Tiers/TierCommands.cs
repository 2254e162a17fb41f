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
internal sealed class TierCommands(OsdMapService service)
{
    private const string IsNow = "is now (or already was)";

    private PendingOsdMap Pending => service.Pending;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service)
    {
        var words = new TierCommands(service);
        return new CommandHandlers()
            .Write("osd tier add", words.Add)
            .Write("osd tier add-cache", words.AddCache)
            .Write("osd tier rm", words.Remove)
            .Write("osd tier remove", words.Remove)
            .Write("osd tier cache-mode", words.SetMode)
            .Write("osd tier set-overlay", words.SetOverlay)
            .Write("osd tier rm-overlay", words.RemoveOverlay)
            .Write("osd tier remove-overlay", words.RemoveOverlay)
            .Commands;
    }

    private static CacheMode ModeOf(string name) =>
        name.All(char.IsAsciiLetter) && Enum.TryParse<CacheMode>(name, ignoreCase: true, out var mode)
            ? mode
            : throw new CommandException(Errno.Invalid, $"'{name}' is not a valid cache mode");

    private CommandOutcome Add(CommandCall call)
    {
        var (slow, fast) = (Find(call, "pool"), Find(call, "tierpool"));
        if (fast.Pool.TierOf != slow.Id)
        {
            CheckJoin(slow, fast, call.Arguments.Flag("force_nonempty"));
            Join(slow, fast);
        }

        return CommandOutcome.AfterCommit($"pool {fast} {IsNow} a tier of {slow}");
    }

    private CommandOutcome AddCache(CommandCall call)
    {
        var (slow, fast) = (Find(call, "pool"), Find(call, "tierpool"));
        if (fast.Pool.TierOf == slow.Id)
        {
            return Add(call);
        }

        CheckJoin(slow, fast, isForced: false);
        CheckNoOtherOverlay(slow, fast);
        var config = service.Context.Config;
        var cache = TierSettings.WithDefaults(fast.Pool, config) with
        {
            CacheMode = (byte)ModeOf(config.Get(MonitorKeys.CacheMode)),
            TargetMaxBytes = checked((ulong)call.Arguments.Integer("size")),
        };
        Join(slow, fast with { Pool = cache });
        Redirect(slow.Id, fast.Id, fast.Id);
        return CommandOutcome.AfterCommit($"pool {fast} {IsNow} a cache tier of {slow}");
    }

    private void CheckJoin(NamedPool slow, NamedPool fast, bool isForced)
    {
        const string OneLevel = "multiple tiers are not yet supported.";
        Refuse.If(slow.Id == fast.Id, Errno.Invalid, $"pool {fast} cannot be a tier of itself");
        Refuse.If(service.IsUsedByFilesystem(fast.Id), Errno.Busy, $"pool {fast} is in use by CephFS");
        Refuse.If(slow.Pool.TierOf >= 0, Errno.Invalid, $"pool {slow} is already a tier of {NameOf(slow.Pool.TierOf)}, {OneLevel}");
        Refuse.If(fast.Pool.Tiers.Count > 0, Errno.Invalid, $"pool {fast} has tiers already; {OneLevel}");
        Refuse.If(fast.Pool.TierOf >= 0, Errno.Invalid, $"tier pool {fast} is already a tier of {NameOf(fast.Pool.TierOf)}");
        Refuse.If(Holds(fast, ObjectStat.Objects)
            && !isForced, Errno.NotEmpty, $"tier pool {fast} is not empty; --force-nonempty to force");
        Refuse.If(fast.Pool.Type == PoolType.Erasure, Errno.NotSupported, $"tier pool {fast} is an ec pool, which cannot be a tier");

        // A tier shares the snapshot IDs of its base pool, and its own IDs would collide with them.
        Refuse.If(
            fast.Pool.Snaps.Count > 0 || fast.Pool.SnapSequence > slow.Pool.SnapSequence,
            Errno.NotEmpty,
            $"tier pool {fast} has snapshot state; it cannot be added as a tier without breaking the pool");
    }

    private void Join(NamedPool slow, NamedPool fast)
    {
        Pending.NewPools[slow.Id] =
            slow.Pool with { Tiers = [.. slow.Pool.Tiers.Append((ulong)fast.Id).Order()], SnapEpoch = Pending.Epoch };
        Pending.NewPools[fast.Id] = fast.Pool with { TierOf = slow.Id };
    }

    private CommandOutcome Remove(CommandCall call)
    {
        var (slow, fast) = (Find(call, "pool"), Find(call, "tierpool"));
        CheckFilesystemDoesWithout(slow);
        if (fast.Pool.TierOf == slow.Id)
        {
            Refuse.If(
                service.IsUsedByFilesystem(slow.Id) && fast.Mode == CacheMode.WriteBack,
                Errno.Busy,
                $"pool {slow} is in use by CephFS, and this tier is still in use as a writeback cache: change its mode, and flush it");
            Refuse.If(
                slow.Pool.ReadTier == fast.Id, Errno.Busy, $"tier pool {fast} is the overlay for {slow}; please remove-overlay first");
            Pending.NewPools[slow.Id] = slow.Pool with { Tiers = [.. slow.Pool.Tiers.Except([(ulong)fast.Id])] };
            Pending.NewPools[fast.Id] = TierSettings.Cleared(fast.Pool) with
            {
                TierOf = -1, Flags = fast.Pool.Flags | (fast.Mode == CacheMode.None ? PoolFlags.None : PoolFlags.IncompleteClones),
            };
        }

        return CommandOutcome.AfterCommit($"pool {fast} {IsNow} not a tier of {slow}");
    }

    private CommandOutcome SetMode(CommandCall call)
    {
        var (fast, name) = (Find(call, "pool"), call.Arguments.String("mode"));
        var mode = ModeOf(name);
        Refuse.If(fast.Pool.TierOf < 0, Errno.Invalid, $"pool {fast} is not a tier");
        Refuse.If(
            mode is CacheMode.Forward or CacheMode.ReadForward, Errno.PermissionDenied, $"'{name}' is no longer a supported cache mode");
        Refuse.If(
            mode == CacheMode.ReadOnly && !call.Arguments.Flag("yes_i_really_mean_it"),
            Errno.PermissionDenied,
            $"'{name}' is not a well-supported cache mode and may corrupt your data.  pass --yes-i-really-mean-it to force.");

        // The modes none and readonly never flush, so dirty objects would not reach the base pool.
        if (mode is CacheMode.None or CacheMode.ReadOnly && fast.Mode is not (CacheMode.None or CacheMode.ReadOnly))
        {
            var unable = $"unable to set cache-mode '{name}' on";
            Refuse.If(fast.Mode == CacheMode.WriteBack, Errno.Invalid, $"{unable} a 'writeback' pool; only 'proxy','readproxy' allowed.");
            Refuse.If(Holds(fast, ObjectStat.ObjectsDirty), Errno.Busy, $"{unable} pool {fast}: dirty objects found");
        }

        Pending.NewPools[fast.Id] = fast.Pool with { CacheMode = (byte)mode, Flags = fast.Pool.Flags | PoolFlags.IncompleteClones };
        var isInTheWay = mode == CacheMode.None && Pending.FindPool(fast.Pool.TierOf)!.ReadTier == fast.Id;
        return CommandOutcome.AfterCommit(
            $"set cache-mode for pool {fast} to {name}{(isInTheWay ? " (WARNING: pool is still configured as read or write tier)" : "")}");
    }

    private CommandOutcome SetOverlay(CommandCall call)
    {
        var (slow, fast) = (Find(call, "pool"), Find(call, "overlaypool"));
        Refuse.If(fast.Pool.TierOf != slow.Id, Errno.Invalid, $"tier pool {fast} is not a tier of {slow}");
        CheckNoOtherOverlay(slow, fast);
        Redirect(slow.Id, fast.Id, fast.Id);
        return CommandOutcome.AfterCommit(
            $"overlay for {slow} {IsNow} {fast}{(fast.Mode == CacheMode.None ? " (WARNING: overlay pool cache_mode is still NONE)" : "")}");
    }

    private CommandOutcome RemoveOverlay(CommandCall call)
    {
        var slow = Find(call, "pool");
        if (slow.Pool.ReadTier >= 0)
        {
            CheckFilesystemDoesWithout(slow);
            Redirect(slow.Id, slow.Pool.ReadTier, -1);
        }

        return CommandOutcome.AfterCommit($"there {IsNow} no overlay for {slow}");
    }

    private void CheckNoOtherOverlay(NamedPool slow, NamedPool fast) => Refuse.If(
        slow.Pool.ReadTier >= 0 && slow.Pool.ReadTier != fast.Id,
        Errno.Invalid,
        $"pool {slow} has overlay {NameOf(slow.Pool.ReadTier)}; please remove-overlay first");

    private void CheckFilesystemDoesWithout(NamedPool slow) => Refuse.If(
        service.IsUsedByFilesystem(slow.Id) && !FsPools.CanOverwrite(slow.Pool),
        Errno.Busy,
        $"pool {slow} does not allow EC overwrites and is in use by CephFS via its tier");

    /// <summary>Sets the base pool's overlay (-1 for none), and makes clients resend their in-flight requests to both pools.</summary>
    private void Redirect(long slow, long fast, long overlay)
    {
        PgPool Resent(long id) => Pending.FindPool(id)! with
        {
            LastForceOpResend = Pending.Epoch, LastForceOpResendPrenautilus = Pending.Epoch, LastForceOpResendPreluminous = Pending.Epoch,
        };
        Pending.NewPools[slow] = Resent(slow) with { ReadTier = overlay, WriteTier = overlay };
        Pending.NewPools[fast] = Resent(fast);
    }

    private bool Holds(NamedPool pool, ObjectStat what) => service.Digest()?.Pools.GetValueOrDefault((int)pool.Id)?.Stats[what] > 0;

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
