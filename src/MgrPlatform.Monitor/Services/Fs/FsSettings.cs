using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>Parses the variables of <c>fs set</c> into a change of the MDS map and a status message.</summary>
internal static class FsSettings
{
    /// <summary>An MDS sets this variable when it has converted the snapshots from before Ceph 13.2.</summary>
    public const string MultimdsSnaps = "allow_multimds_snaps";

    private const int RankLimit = 256;
    private const long MinFileSize = 64 * 1024; // The minimum stripe unit of a file.
    private const long MinSeconds = 30;
    private const MdsMapFlags LaterFlags =
        MdsMapFlags.RefuseClientSession | MdsMapFlags.RefuseStandbyForAnotherFs | MdsMapFlags.BalanceAutomate;

    /// <param name="isConfirmed">Whether <c>--yes-i-really-really-mean-it</c> was given.</param>
    /// <param name="release">The release that the monitor reports.</param>
    /// <exception cref="CommandException">The variable is unknown, or the value is invalid for it.</exception>
    public static (Func<MdsMap, MdsMap> Change, string Status) Read(
        MdsMap current, string variable, string value, bool isConfirmed, Release release)
    {
        // A map that already uses these settings, as after an import, can change them even if the upgrade is not finished.
        var isNewInReef = variable
            is "refuse_client_session" or "refuse_standby_for_another_fs" or "balance_automate" or "bal_rank_mask" or "max_xattr_size";
        if (isNewInReef && current.StructVersion == MdsMap.PacificVersion && (current.Flags & LaterFlags) == 0)
        {
            ReleaseRequirement.Check(release, Release.Reef, variable);
        }

        return Parse(current, variable, value, isConfirmed);
    }

    private static (Func<MdsMap, MdsMap> Change, string Status) Parse(
        MdsMap current, string variable, string value, bool isConfirmed) => variable switch
    {
        "max_mds" => (SetMaxMds(current, value), ""),
        "max_file_size" => (SetMaxFileSize(ParseInteger(variable, value, MinFileSize, $"must at least {MinFileSize}")), ""),
        "session_timeout" => (map => map with { SessionTimeout = Seconds(variable, value) }, ""),
        "session_autoclose" => (map => map with { SessionAutoclose = Seconds(variable, value) }, ""),
        "standby_count_wanted" => (map => map with { StandbyCountWanted = Count(variable, value) }, ""),
        "balancer" => (
            map => map with { Balancer = value },
            value.Length == 0 ? "unsetting the metadata load balancer" : $"setting the metadata load balancer to {value}"),
        "inline_data" when IsTrue(value) && !isConfirmed => throw new CommandException(
            Errno.PermissionDenied,
            "Inline data support is deprecated and will be removed in a future release. "
            + "Add --yes-i-really-really-mean-it if you are certain you want this enabled."),
        "inline_data" => (
            map => map with { InlineDataEnabled = IsTrue(value) }, IsTrue(value) ? "inline data enabled" : "inline data disabled"),
        "allow_new_snaps" => (
            Flag(MdsMapFlags.AllowSnaps, IsTrue(value)), IsTrue(value) ? "enabled new snapshots" : "disabled new snapshots"),
        MultimdsSnaps => (Flag(MdsMapFlags.AllowMultimdsSnaps, IsTrue(value)), ""),
        "allow_standby_replay" => (Flag(MdsMapFlags.AllowStandbyReplay, IsTrue(value)), ""),
        "allow_dirfrags" => (
            static map => map,
            "Directory fragmentation is now permanently enabled. This command is DEPRECATED and will be REMOVED from future releases."),
        "joinable" => SetJoinable(current, IsTrue(value)),
        "cluster_down" when SetJoinable(current, !IsTrue(value)) is var (change, status) => (
            change, status + " WARNING: cluster_down flag is deprecated and will be removed in a future version. Please use \"joinable\"."),
        "down" when IsTrue(value) => (
            map => map with { OldMaxMds = map.MaxMds > 0 ? map.MaxMds : map.OldMaxMds, MaxMds = 0 }, $"{current.FsName} marked down. "),
        "down" when current.MaxMds > 0 => (static map => map, $"{current.FsName} is already online"),
        "down" => (
            map => map with { MaxMds = Math.Max(1, map.OldMaxMds), OldMaxMds = 0 },
            $"{current.FsName} marked up, max_mds = {Math.Max(1, current.OldMaxMds)}"),
        "min_compat_client" => (SetOldestClient(value), "min_compat_client is deprecated; use 'ceph fs required_client_features'"),
        "refuse_client_session" => (
            Flag(MdsMapFlags.RefuseClientSession, IsTrue(value)), $"new client sessions are {(IsTrue(value) ? "refused" : "allowed")}"),
        "refuse_standby_for_another_fs" => (Flag(MdsMapFlags.RefuseStandbyForAnotherFs, IsTrue(value)), ""),
        "balance_automate" => (Flag(MdsMapFlags.BalanceAutomate, IsTrue(value)), ""),
        "bal_rank_mask" => (SetRankMask(value), ""),
        "max_xattr_size" => (map => map with { MaxXattrSize = (ulong)ParseInteger(variable, value, 0, "must be non-negative") }, ""),
        _ => throw new CommandException(Errno.Invalid, $"unknown variable {variable}"),
    };

    /// <summary>Whether snapshots may exist in the format from before Ceph 13.2, which supports only one rank.</summary>
    public static bool MayHaveOldSnapshots(MdsMap map) =>
        ((MdsMapFlags)map.EverAllowedFeatures).HasFlag(MdsMapFlags.AllowSnaps) && !map.Flags.HasFlag(MdsMapFlags.AllowMultimdsSnaps);

    public static bool IsTrue(string value) => value switch
    {
        "true" or "1" or "yes" => true,
        "false" or "0" or "no" => false,
        _ => throw new CommandException(Errno.Invalid, "value must be false|no|0 or true|yes|1"),
    };

    private static Func<MdsMap, MdsMap> SetMaxFileSize(long size) => map => map with { MaxFileSize = (ulong)size };

    private static Func<MdsMap, MdsMap> SetRankMask(string value)
    {
        var digits = value.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? value[2..] : value;
        var isMask = digits.Length <= RankLimit / 4 && digits.All(char.IsAsciiHexDigit) && digits.Any(static digit => digit != '0');
        Refuse.If(
            !isMask && value is not ("all" or "-1" or "0" or "0x0"),
            Errno.Invalid,
            $"bal_rank_mask must be 'all', -1, 0 or a hexadecimal mask of at most {RankLimit} ranks, not '{value}'");
        return map => map with { BalanceRankMask = value };
    }

    // Replaces the required client features with the one feature that marks the release; see 'fs feature ls'.
    private static Func<MdsMap, MdsMap> SetOldestClient(string value)
    {
        var features = OsdReleases.Find(value) switch
        {
            null => throw new CommandException(Errno.Invalid, $"version {value} is not recognized"),
            >= Release.Octopus => 1UL << 13,
            Release.Nautilus => 1UL << 12,
            Release.Mimic => 1UL << 8,
            Release.Luminous => 1UL << 7,
            Release.Kraken => 1UL << 6,
            Release.Jewel => 1UL << 5,
            _ => 0UL,
        };
        return map => map with { RequiredClientFeatures = features == 0 ? [] : [features] };
    }

    private static Func<MdsMap, MdsMap> SetMaxMds(MdsMap current, string value)
    {
        if (!long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var count))
        {
            throw new CommandException(Errno.Invalid, $"Expected option value to be integer, got '{value}'");
        }

        return count switch
        {
            <= 0 => throw new CommandException(Errno.Invalid, "You must specify at least one MDS"),
            > RankLimit => throw new CommandException(Errno.Invalid, $"may not have more than {RankLimit} MDS ranks"),
            > 1 when count > current.MaxMds && MayHaveOldSnapshots(current) => throw new CommandException(
                Errno.Invalid, $"{current.FsName} cannot have several ranks, because it may have snapshots from before Ceph 13.2"),
            _ => map => map with { MaxMds = (int)count, Flags = map.Flags & ~MdsMapFlags.NotJoinable },
        };
    }

    private static (Func<MdsMap, MdsMap> Change, string Status) SetJoinable(MdsMap current, bool isJoinable) => (
        Flag(MdsMapFlags.NotJoinable, !isJoinable),
        isJoinable ? $"{current.FsName} marked joinable; MDS may join as newly active."
            : $"{current.FsName} marked not joinable; MDS cannot join as newly active.");

    private static Func<MdsMap, MdsMap> Flag(MdsMapFlags flag, bool isSet) =>
        map => map with { Flags = isSet ? map.Flags | flag : map.Flags & ~flag };

    private static uint Seconds(string variable, string value) =>
        ParseInteger(variable, value, MinSeconds, $"must be at least {MinSeconds}s") is <= uint.MaxValue and var seconds
            ? (uint)seconds
            : throw new CommandException(Errno.OutOfRange, $"{variable} must be at most {uint.MaxValue}s");

    private static int Count(string variable, string value) =>
        ParseInteger(variable, value, 0, "must be non-negative") is <= int.MaxValue and var count
            ? (int)count
            : throw new CommandException(Errno.OutOfRange, $"{variable} must be at most {int.MaxValue}");

    private static long ParseInteger(string variable, string value, long min, string rangeMessage)
    {
        if (!long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            throw new CommandException(Errno.Invalid, $"{variable} requires an integer value");
        }

        return number >= min ? number : throw new CommandException(Errno.OutOfRange, $"{variable} {rangeMessage}");
    }
}
