namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>What limits the trimming of old OSD maps. Only the leader receives the beacons from which this is known.</summary>
/// <param name="OldestNeeded">The oldest epoch that is still needed; 0 while a PG or an OSD is unreported.</param>
/// <param name="ByPool">The lowest last clean epoch of each pool's PGs.</param>
/// <param name="ByOsd">The epoch of the map that each OSD had at its last beacon.</param>
internal sealed record CleanEpochs(ulong OldestNeeded, IReadOnlyDictionary<long, uint> ByPool, IReadOnlyDictionary<int, ulong> ByOsd);
