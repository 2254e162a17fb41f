namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Selects the daemons that count in version reports. OSDs that are down are left out, although their metadata is still stored.
/// </summary>
internal static class RunningDaemons
{
    /// <summary>Returns the daemons' metadata by name. The result can be enumerated on any thread.</summary>
    public static IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> Snapshot(PaxosService service)
    {
        var daemons = service.SnapshotDaemonMetadata();
        return service is OsdMapService { Map: var map } ? daemons.Where(osd => map.IsUp(OsdArguments.Id(osd.Key))) : daemons;
    }
}
