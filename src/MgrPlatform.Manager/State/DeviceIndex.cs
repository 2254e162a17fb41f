using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.State;

/// <summary>The devices that daemons use or that have a record. Immutable. An update rebuilds only the devices that it affects.</summary>
internal sealed record DeviceIndex
{
    public static DeviceIndex Empty { get; } = new();

    public ImmutableSortedDictionary<string, DeviceUse> ById { get; private init; } =
        ImmutableSortedDictionary.Create<string, DeviceUse>(StringComparer.Ordinal);

    /// <summary>The devices' records in the config-key store, by full key.</summary>
    public ImmutableSortedDictionary<string, string> Records { get; private init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    private Dictionary<DaemonKey, DaemonState> Daemons { get; init; } = [];

    private ILookup<string, DaemonState>? ByHost { get; init; }

    /// <summary>Sorted by ID.</summary>
    public IEnumerable<DeviceUse> OnHost(string host) =>
        (ByHost?[host] ?? []).SelectMany(DeviceUse.IdsOf).Distinct().Order(StringComparer.Ordinal).Select(id => ById[id]);

    public DeviceIndex WithDaemons(IReadOnlyCollection<DaemonState> daemons)
    {
        var added = daemons.Where(daemon => !Has(Daemons, daemon)).ToList();
        if (added.Count == 0 && daemons.Count == Daemons.Count)
        {
            return this;
        }

        var next = this with
        {
            Daemons = daemons.ToDictionary(static daemon => daemon.Key),
            ByHost = daemons.ToLookup(static daemon => daemon.Hostname, StringComparer.Ordinal),
        };
        var removed = Daemons.Values.Where(daemon => !Has(next.Daemons, daemon));
        return next.Rebuild([.. removed.Concat(added).SelectMany(DeviceUse.IdsOf)], added);
    }

    public DeviceIndex WithRecords(ImmutableSortedDictionary<string, string> records)
    {
        var changed = records.Keys.Concat(Records.Keys).Where(key => records.GetValueOrDefault(key) != Records.GetValueOrDefault(key));
        return (this with { Records = records }).Rebuild([.. changed.Select(static key => key[DeviceRecord.KeyPrefix.Length..])], []);
    }

    /// <summary>A daemon keeps its metadata object until the metadata changes.</summary>
    private static bool Has(Dictionary<DaemonKey, DaemonState> daemons, DaemonState daemon) =>
        ReferenceEquals(daemons.GetValueOrDefault(daemon.Key)?.Metadata, daemon.Metadata);

    private DeviceIndex Rebuild(HashSet<string> ids, List<DaemonState> added)
    {
        var previousUsers = ids.SelectMany(id => ById.GetValueOrDefault(id)?.Daemons ?? []);
        var users = previousUsers.Distinct().Select(Daemons.GetValueOrDefault).OfType<DaemonState>().Concat(added);
        var devices = DeviceUse.Of(ids, users, Records).Select(static device => KeyValuePair.Create(device.Id, device));
        return this with { ById = ById.RemoveRange(ids).AddRange(devices) };
    }
}
