using MgrPlatform.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Migration;

/// <summary>
/// Checks a ceph-mon cluster for state that mgrp monitors cannot take over. The same rules apply to a running cluster and to a
/// stopped store.
/// </summary>
public static class ImportRules
{
    public const string GatewaysReason = "mgrp monitors do not support NVMe-oF gateways";
    public const string BackendReason = "the store does not use RocksDB; remove this monitor from the cluster and add it again";

    private const string FinishUpgrade = "finish the upgrade with 'ceph osd require-osd-release'";

    private const MonFeatures KnownFeatures = QuorumFormat.Supported
        | MonFeatures.Quincy | MonFeatures.Reef | MonFeatures.Squid | MonFeatures.Tentacle | MonFeatures.NvmeofBeaconDiff;

    private const byte ConnectivityElections = 3;

    public static void CheckRelease(Release release, string what, MigrationReport report) => report.RefuseIf(
        release is < ReleaseTraits.Oldest or > ReleaseTraits.Newest,
        $"{what} is Ceph {(int)release}; mgrp supports {(int)ReleaseTraits.Oldest} to {(int)ReleaseTraits.Newest}");

    public static void CheckMonMap(MonMap map, MigrationReport report)
    {
        CheckRelease(map.MinMonRelease, "min_mon_release", report);
        var unknown = map.PersistentFeatures & ~KnownFeatures;
        report.RefuseIf(unknown != MonFeatures.None, $"the monmap has features of an unknown release (0x{(ulong)unknown:x})");
        report.RefuseIf(map.StretchMode, "the cluster is in stretch mode, which mgrp monitors do not support");
        report.RefuseAny(
            map.Ranks.Where(name => map.Monitors.GetValueOrDefault(name)?.Addresses.Msgr2 is null),
            "these monitors have no v2 address; run 'ceph mon enable-msgr2'");
        if (map.ElectionStrategy == ConnectivityElections)
        {
            report.Warn("the election strategy is 'connectivity', but mgrp monitors keep no connection scores");
        }
    }

    /// <param name="bytes">The current full map.</param>
    /// <exception cref="MonitorStoreException">The map cannot be decoded.</exception>
    public static OsdMap CheckOsdMap(byte[] bytes, MigrationReport report)
    {
        var map = TryDecode(bytes, out var problem)
            ?? throw new MonitorStoreException($"cannot decode the current OSD map: {problem}. If it is too old, {FinishUpgrade}");
        var release = map.Daemons.RequireOsdRelease;
        var isUpgraded = release >= ReleaseTraits.Oldest;
        report.RefuseIf(!isUpgraded, $"require_osd_release is {release.ToName()}; {FinishUpgrade}");
        if (isUpgraded)
        {
            CheckRelease(release, "require_osd_release", report);
        }

        report.RefuseIf(map.Daemons.AllowCrimson, "the cluster allows Crimson OSDs, which mgrp monitors do not support");
        report.RefuseIf(map.Client.Crush?.HasMsrRules == true, "the CRUSH map has MSR rules, which mgrp monitors do not support");
        report.RefuseAny(PoolNames(map, static pool => pool.PeeringCrush?.BucketCount > 0), "mgrp monitors do not support stretch pools");
        var legacy = Enumerable.Range(0, map.Client.MaxOsd).Where(osd => map.IsUp(osd) && map.Client.ClientAddresses[osd].Msgr2 is null);
        report.RefuseAny(legacy.Select(static osd => $"osd.{osd}"), "these OSDs use only messenger v1; restart them with ms_bind_msgr2");
        CheckPoolsAreSettled(map, report);

        // Every later epoch is made from this map, so a field that mgrp does not know would be lost.
        report.RefuseIf(
            isUpgraded && !WireWriter.Encode(map, OsdReleases.Encoding(release)).AsSpan().SequenceEqual(bytes),
            $"OSD map epoch {map.Epoch} is damaged or has fields of an unknown release");
        return map;
    }

    /// <summary>
    /// Checks that the oldest epoch can be decoded. Every epoch is converted, and encodings only get newer, so if any epoch is too
    /// old, the first one is.
    /// </summary>
    public static void CheckOldestOsdMap(ulong epoch, byte[] bytes, MigrationReport report) => report.RefuseIf(
        TryDecode(bytes, out var problem) is null,
        $"cannot decode OSD map epoch {epoch}: {problem}. Wait until the monitors have trimmed it, which needs all PGs to be clean");

    public static void CheckCaps(IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> entities, MigrationReport report)
    {
        var unparsable = entities.SelectMany(static entity => entity.Value.Select(cap => (Name: entity.Key, Cap: cap)))
            .Where(static entry => !IsParsable(entry.Cap))
            .ToLookup(static entry => entry.Cap.Key == "mon", static entry => entry.Name);
        report.RefuseAny(unparsable[true], "mgrp cannot parse the mon capabilities of these entities; fix them with 'ceph auth caps'");
        report.WarnAny(unparsable[false], "these entities keep their capabilities, but will raise AUTH_BAD_CAPS");
    }

    /// <param name="names">The options in the monitors' configuration database.</param>
    public static void CheckOptions(IEnumerable<string> names, MgrMap modules, Release release, MigrationReport report) => report.WarnAny(
        names.Where(name => ConfigSchema.Find(name, modules, release) is null),
        "these options stay in the store, but mgrp monitors do not know them");

    /// <summary>
    /// Refuses pools whose PGs are being created or merged. ceph-mon and mgrp track that differently, and the state is not
    /// converted.
    /// </summary>
    internal static void CheckPoolsAreSettled(OsdMap map, MigrationReport report)
    {
        report.RefuseAny(
            PoolNames(map, static pool => pool.Flags.HasFlag(PoolFlags.Creating)), "wait until the PGs of these pools are created");
        report.RefuseAny(PoolNames(map, static pool => pool.PgCountPending < pool.PgCount), "wait until the PGs of these pools are merged");
    }

    internal static void CheckStore(StoreContents source, MigrationReport report)
    {
        CheckMonMap(source.MonMap, report);
        report.ThrowIfRefused(); // The other maps of an unknown release may not decode.
        var map = CheckOsdMap(source.OsdMapBytes, report);
        var oldest = source.First(StoreLayout.OsdMap);
        CheckOldestOsdMap(oldest, source.Get(StoreLayout.OsdMap, StoreLayout.FullKey(oldest)), report);
        report.RefuseIf(HasGateways(source), GatewaysReason);
        report.RefuseIf(IsCreatingPgs(source), "PGs are being created; start the monitors and wait until all PGs are active");

        var auth = source.Auth;
        report.RefuseAny(
            RotatingSecrets.Services.Except(auth.Rotating.Keys).Select(static service => service.ToName()),
            "mgrp monitors require cephx, but the store has no rotating keys for");
        CheckCaps(auth.Entities.Select(static entity => KeyValuePair.Create(entity.Key.ToString(), entity.Value.Caps)), report);

        const string OptionKeys = "config/";
        var options = source.Store.Read(KvService.ValuesPrefix, OptionKeys)
            .TakeWhile(static entry => entry.Key.StartsWith(OptionKeys, StringComparison.Ordinal))
            .Select(static entry => ConfigEntry.FromStore(entry.Key, "")?.Name);
        CheckOptions(options.OfType<string>(), source.MgrMap, map.Daemons.RequireOsdRelease, report);
    }

    private static OsdMap? TryDecode(byte[] bytes, out string problem)
    {
        try
        {
            problem = "";
            return new WireReader(bytes).Read<OsdMap>();
        }
        catch (WireFormatException error)
        {
            problem = error.Message;
            return null;
        }
    }

    private static IEnumerable<string> PoolNames(OsdMap map, Func<PgPool, bool> condition) =>
        map.Client.Pools.Where(pool => condition(pool.Value)).Select(pool => map.Client.PoolNames[pool.Key]);

    private static bool IsParsable(KeyValuePair<string, string> cap)
    {
        try
        {
            CapsCheck.CheckFile(new Dictionary<string, string>([cap]));
            return true;
        }
        catch (CommandException)
        {
            return false;
        }
    }

    private static bool HasGateways(StoreContents source)
    {
        var version = MonitorTransaction.Version(source.Last(StoreLayout.Gateways));
        return HasEntriesAfterEpoch(source, StoreLayout.Gateways, version);
    }

    private static bool IsCreatingPgs(StoreContents source) => HasEntriesAfterEpoch(source, StoreLayout.Creating, StoreLayout.CreatingKey);

    // Both values are a structure that begins with an epoch and the number of entries.
    private static bool HasEntriesAfterEpoch(StoreContents source, string prefix, string key) =>
        source.Store.Get(prefix, key) is { } bytes && StoreReading.Decode(prefix, key, bytes, static (ref reader) =>
        {
            reader.BeginStruct(byte.MaxValue);
            reader.Skip(sizeof(uint));
            return reader.ReadUInt32() > 0;
        });
}
