using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Creates a pool in the pending map. An invalid request throws before the map is changed.</summary>
internal static class PoolCreation
{
    /// <summary>The parameters of a new pool. A null value selects the cluster's default.</summary>
    public sealed record CreateRequest(string Name)
    {
        public uint? PgCount { get; init; }

        public uint? PgpCount { get; init; }

        public byte? Size { get; init; }

        public bool IsErasure { get; init; }

        public string? Profile { get; init; }

        public string? Rule { get; init; }

        public ulong ExpectedObjects { get; init; }

        public PgAutoscaleMode? AutoscaleMode { get; init; }

        /// <summary>
        /// Reads the arguments of <c>osd pool create</c>. For a replicated pool, the positional arguments after the type are the
        /// rule and the expected number of objects. They arrive as <c>erasure_code_profile</c> and <c>rule</c>, because the
        /// command's signature is that of an erasure-coded pool.
        /// </summary>
        public static CreateRequest Read(CommandArguments arguments, OsdMapOptions options)
        {
            Refuse.If(arguments.Flag("crimson"), Errno.NotSupported, "mgrp monitors do not support pools for Crimson OSDs");
            var isErasure = FindText("pool_type") is { } type ? type == "erasure" : options.Config.Get(MonitorKeys.PoolIsErasure);
            var (profile, rule) = (FindText("erasure_code_profile"), FindText("rule"));
            var objects = arguments.FindInteger("expected_num_objects") ?? 0;
            if (!isErasure && profile is not null)
            {
                if (rule is not null && !long.TryParse(rule, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out objects))
                {
                    throw new CommandException(
                        Errno.Invalid, $"'{rule}' must be the expected number of objects, after the rule '{profile}'");
                }

                rule = profile;
                profile = null;
            }

            return new CreateRequest(arguments.String("pool"))
            {
                PgCount = Count("pg_num"),
                PgpCount = Count("pgp_num"),
                Size = Count("size") switch
                {
                    null => null,
                    <= byte.MaxValue and var size => (byte)size,
                    _ => throw new CommandException(Errno.Invalid, "pool size must be between 1 and 10"),
                },
                IsErasure = isErasure,
                Profile = profile,
                Rule = rule,
                ExpectedObjects = objects >= 0
                    ? (ulong)objects
                    : throw new CommandException(Errno.Invalid, "'expected_num_objects' must be non-negative"),
                AutoscaleMode = PgAutoscaleModes.Find(arguments.Find("autoscale_mode")),
            };

            string? FindText(string name) => arguments.Find(name) is { Length: > 0 } text ? text : null;

            uint? Count(string name) => arguments.FindInteger(name) switch
            {
                null => null,
                >= 0 and <= uint.MaxValue and var count => (uint)count,
                var count => throw new CommandException(Errno.OutOfRange, $"{name}={count} must be a number from 0 to {uint.MaxValue}"),
            };
        }
    }

    /// <returns>The new pool's id.</returns>
    public static long Create(PendingOsdMap map, PgCreations creations, CreateRequest request, OsdMapOptions options, UTime now)
    {
        CheckName(request.Name);
        var profileName = request.IsErasure ? request.Profile ?? ErasureCodeProfile.Default : "";
        var profile = request.IsErasure ? FindProfile(map, profileName, options) : null;
        profile = profile is null ? null : ErasureCodeProfile.Read(profile.Parameters, options.Config.Get(MonitorKeys.StripeUnit));
        var (size, minSize) = Sizes(request, profile, options);
        var pgCount = request.PgCount is > 0 and var wanted ? wanted : options.PoolDefaultPgCount;
        CheckPgCount("pg_num", pgCount, options.MaxPoolPgCount);
        var defaultPgpCount = request.PgCount is not > 0 && options.Config.Get(MonitorKeys.PoolPgpCount) is > 0 and var configured
            ? configured
            : pgCount;
        var pgpCount = request.PgpCount is > 0 and var wantedPgp ? wantedPgp : defaultPgpCount;
        if (pgpCount > pgCount)
        {
            throw new CommandException(
                Errno.OutOfRange, $"'pgp_num' must be greater than 0 and lower or equal than 'pg_num', which in this case is {pgCount}");
        }

        // All checks must come before the first change to the pending map, because a failed command is not rolled back.
        var (crush, rule) = FindRule(map.Crush, request, profileName, profile, options.Config);
        CheckRule(crush.Rules[rule]!, rule, request.IsErasure ? PoolType.Erasure : PoolType.Replicated, size);
        PgLimits.Check(map, creations, pgCount, size);
        if (!ReferenceEquals(crush, map.Crush))
        {
            map.NewCrush = crush;
        }

        if (profile is not null && map.FindProfile(profileName) is null)
        {
            // The default profile was removed and is needed again, so recreate it.
            map.OldProfiles.Remove(profileName);
            map.NewProfiles[profileName] = profile.Parameters;
        }

        // A large pool starts with fewer PGs. The manager then splits them until the pool reaches its target.
        var initialCount = options.MaxInitialPgs > 0 ? Math.Min(pgCount, options.MaxInitialPgs) : pgCount;
        var id = map.PoolMax + 1;
        map.NewPoolMax = id;
        map.NewPoolNames[id] = request.Name;
        map.NewPools[id] = new PgPool
        {
            Type = request.IsErasure ? PoolType.Erasure : PoolType.Replicated,
            Size = size,
            MinSize = minSize,
            CrushRule = (byte)rule,
            PgCount = initialCount,
            PgpCount = Math.Min(pgpCount, initialCount),
            PgCountTarget = pgCount,
            PgpCountTarget = pgpCount,
            PgCountPending = initialCount,
            Flags = PoolFlags.Creating,
            StripeWidth = profile?.StripeWidth ?? 0,
            ErasureCodeProfile = profileName,
            ExpectedObjects = request.ExpectedObjects,
            CreateTime = now,
            AutoscaleMode = request.AutoscaleMode
                ?? (map.Flags.HasFlag(OsdMapFlags.NoAutoscale) ? PgAutoscaleMode.Off : options.PoolDefaultAutoscaleMode),
        };
        map.NewPools[id] = PoolDefaults.Apply(map.NewPools[id], options.Config);
        creations.Enqueue(id);
        return id;
    }

    public static void CheckName(string name) =>
        Refuse.If(name.Length == 0 || name.Contains('\0', StringComparison.Ordinal), Errno.Invalid, "pool names must not be empty");

    /// <summary>Rejects a pool size outside the rule's range, because the pool's PGs would map to no OSD.</summary>
    public static void CheckRuleSize(CrushRule rule, int id, long size) => Refuse.If(
        size < rule.MinSize || size > rule.MaxSize,
        Errno.Invalid,
        $"pool size {size} is outside the range {rule.MinSize} to {rule.MaxSize} of crush rule {id}");

    public static void CheckPgCount(string name, uint count, uint max)
    {
        if (count == 0 || count > max)
        {
            throw new CommandException(
                Errno.OutOfRange,
                $"'{name}' must be greater than 0 and less than or equal to {max} "
                + "(you may adjust 'mon max pool pg num' for higher values)");
        }
    }

    /// <exception cref="CommandException">The profile does not exist, or an older release stored one that OSDs cannot use.</exception>
    public static ErasureCodeProfile FindProfile(PendingOsdMap map, string name, OsdMapOptions options)
    {
        var stored = map.FindProfile(name);
        if (stored is null && name != ErasureCodeProfile.Default)
        {
            throw new CommandException(
                Errno.Invalid, $"there is no erasure code profile {name}; create it with 'osd erasure-code-profile set {name} k=2 m=1'");
        }

        try
        {
            return ErasureCodeProfile.Read(stored ?? new(ErasureCodeProfile.DefaultParameters(options)));
        }
        catch (CommandException refused)
        {
            throw new CommandException(
                refused.Errno,
                $"OSDs cannot use the erasure code profile {name}: {refused.Message}. Create the pool with another profile");
        }
    }

    private static (byte Size, byte MinSize) Sizes(CreateRequest request, ErasureCodeProfile? profile, OsdMapOptions options)
    {
        if (profile is not null)
        {
            return ((byte)profile.Code.Chunks, (byte)profile.Code.MinSize);
        }

        var size = request.Size is > 0 and var wanted ? wanted : options.PoolDefaultSize;
        if (size is < 1 or > 10)
        {
            throw new CommandException(Errno.Invalid, "pool size must be between 1 and 10");
        }

        return (size, options.PoolDefaultMinSize > 0 ? Math.Min(options.PoolDefaultMinSize, size) : (byte)(size - (size / 2)));
    }

    private static (CrushMap Map, int Rule) FindRule(
        CrushMap crush, CreateRequest request, string profileName, ErasureCodeProfile? profile, ConfigSnapshot config)
    {
        if (request.Rule is { Length: > 0 } name && crush.FindRule(name) is { } known)
        {
            return (crush, known);
        }

        if (profile is null)
        {
            return request.Rule is { Length: > 0 } unknown
                ? throw new CommandException(Errno.NotFound, $"specified rule {unknown} doesn't exist")
                : (crush, PoolDefaults.FindRule(crush, config) ?? FirstReplicatedRule(crush)
                    ?? throw new CommandException(Errno.NotFound, "no suitable CRUSH rule exists"));
        }

        if (request.Rule is { Length: > 0 } given && given != request.Name)
        {
            throw new CommandException(Errno.NotFound, $"specified rule {given} doesn't exist");
        }

        // An erasure-coded pool gets a rule with its own name, but pools with the default profile share the rule "erasure-code".
        var ruleName = request.Rule is null && profileName == ErasureCodeProfile.Default ? "erasure-code" : request.Name;
        return crush.FindRule(ruleName) is { } existing ? (crush, existing) : ErasureRule.Add(crush, ruleName, profile);
    }

    private static void CheckRule(CrushRule rule, int id, PoolType type, int size)
    {
        if (rule.PoolType != type)
        {
            throw new CommandException(
                Errno.Invalid,
                $"crush rule {id} is for {(type == PoolType.Erasure ? "replicated" : "erasure-coded")} pools; "
                    + "choose another rule, or omit it");
        }

        CheckRuleSize(rule, id, size);
    }

    private static int? FirstReplicatedRule(CrushMap crush)
    {
        for (var id = 0; id < crush.Rules.Count; id++)
        {
            if (crush.Rules[id]?.Type == (byte)PoolType.Replicated)
            {
                return id;
            }
        }

        return null;
    }
}
