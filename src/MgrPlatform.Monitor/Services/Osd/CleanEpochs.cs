namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>What limits the trimming of old OSD maps. Only the leader receives the beacons from which this is known.</summary>
/// <param name="OldestNeeded">The oldest epoch that an OSD may still need; 0 until every OSD that is up has sent a beacon.</param>
/// <param name="ByPool">The lowest last clean epoch of the OSDs that are primary for a PG of the pool.</param>
/// <param name="ByOsd">The epoch of the map that each OSD had at its last beacon.</param>
internal sealed record CleanEpochs(ulong OldestNeeded, IReadOnlyDictionary<long, uint> ByPool, IReadOnlyDictionary<int, ulong> ByOsd);
