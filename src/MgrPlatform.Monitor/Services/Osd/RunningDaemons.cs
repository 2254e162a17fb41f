namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Selects the daemons whose versions count. An OSD keeps its metadata while it is down.</summary>
internal static class RunningDaemons
{
    /// <summary>Returns their metadata by name, for any thread to enumerate.</summary>
    public static IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> Snapshot(PaxosService service)
    {
        var daemons = service.SnapshotDaemonMetadata();
        return service is OsdMapService { Map: var map } ? daemons.Where(osd => map.IsUp(OsdArguments.Id(osd.Key))) : daemons;
    }
}
