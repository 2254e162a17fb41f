using System.Collections.ObjectModel;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The placement groups that were ordered and that no OSD has reported yet. Stored beside the map.</summary>
internal sealed class PgCreations
{
    private const byte HistoryVersion = 2;

    // Who reads version 1 alone leaves out the histories, and can lead a quorum that others have joined already.
    private const byte OldestReader = 1;

    private readonly SortedDictionary<PgId, PgCreation> _groups = [];

    /// <summary>By group the epoch and time of its order.</summary>
    public IReadOnlyDictionary<PgId, PgCreation> Groups => _groups;

    /// <summary>The groups whose OSDs have changed since they were ordered; of all others the order says enough.</summary>
    public IReadOnlyDictionary<PgId, CreatingGroup> Histories { get; private set; } = ReadOnlyDictionary<PgId, CreatingGroup>.Empty;

    /// <summary>The epoch that <see cref="Histories"/> reach to; 0 when a release wrote this that kept none.</summary>
    public uint HistoryEpoch { get; private set; }

    /// <summary>Asked before groups are ordered, by <see cref="PgLimits"/>: how many an OSD may have, as configured now.</summary>
    public Func<uint> MostPerOsd { get; set; } = static () => MonitorKeys.MaxPgPerOsd.Default;

    public bool HasAny(long pool) => _groups.Keys.Any(group => group.Pool == pool);

    public void Order(long pool, uint first, uint end, PgCreation creation)
    {
        for (var seed = first; seed < end; seed++)
        {
            _groups[new PgId(pool, seed)] = creation;
        }
    }

    /// <summary>False when it was not waited for.</summary>
    public bool Created(PgId group) => _groups.Remove(group);

    public void Forget(long pool)
    {
        foreach (var group in _groups.Keys.Where(group => group.Pool == pool).ToList())
        {
            _groups.Remove(group);
        }
    }

    /// <summary>What is known of the groups by now, for the next time that this is stored.</summary>
    public void Note(uint epoch, IReadOnlyDictionary<PgId, CreatingGroup> groups)
    {
        HistoryEpoch = epoch;
        Histories = new SortedDictionary<PgId, CreatingGroup>(
            groups.Where(static pair => !pair.Value.PastIntervals.IsEmpty).ToDictionary());
    }

    public PgCreations Copy()
    {
        var copy = new PgCreations { Histories = Histories, HistoryEpoch = HistoryEpoch, MostPerOsd = MostPerOsd };
        foreach (var (group, creation) in _groups)
        {
            copy._groups[group] = creation;
        }

        return copy;
    }

    public static PgCreations Decode(ref WireReader reader)
    {
        var creations = new PgCreations();
        var scope = reader.BeginStruct(HistoryVersion);
        foreach (var (group, creation) in reader.ReadMap(Codecs.Of<PgId>(), Codecs.Of<PgCreation>()))
        {
            creations._groups[group] = creation;
        }

        if (scope.Version >= HistoryVersion)
        {
            creations.HistoryEpoch = reader.ReadUInt32();
            creations.Histories = reader.ReadMap(Codecs.Of<PgId>(), Codecs.Of<CreatingGroup>());
        }

        reader.EndStruct(scope);
        return creations;
    }

    public byte[] Encode()
    {
        var writer = new WireWriter();
        var scope = writer.BeginStruct(HistoryVersion, OldestReader);
        writer.WriteMap(_groups, Codecs.Of<PgId>(), Codecs.Of<PgCreation>());

        // Without groups the same bytes each time: nothing is to be stored then.
        writer.WriteUInt32(_groups.Count > 0 ? HistoryEpoch : 0);
        writer.WriteMap(
            Histories.Where(pair => _groups.ContainsKey(pair.Key)).ToDictionary(), Codecs.Of<PgId>(), Codecs.Of<CreatingGroup>());
        writer.EndStruct(scope);
        return writer.ToArray();
    }
}
