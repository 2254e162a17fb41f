using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>A placement group. In its lists of OSDs, <see cref="PlacementModel.NoOsd"/> is a missing shard.</summary>
public sealed class PlacementPg
{
    internal PlacementPg(PlacementPool pool, int seed, JsonElement row, string[] states)
    {
        var isPlain = row.GetArrayLength() == 3;
        Id = string.Create(CultureInfo.InvariantCulture, $"{pool.Id}.{seed:x}");
        Pool = pool;
        State = states[row[0].GetInt32()];
        ShardBytes = row[1].GetSize();
        Mapped = row[2].GetIds();
        Crush = isPlain ? Mapped : row[3].GetIds();
        Up = isPlain ? Mapped : row[4].GetIds();
        Acting = isPlain ? Mapped : row[5].GetIds();
        IsMoving = !isPlain && row[6].GetBoolean();
        Pinned = isPlain ? null : row[7].GetString();
        ObjectsToCopy = isPlain ? 0 : row[8].GetInt64();
        var hasStatus = row.GetArrayLength() > 9;
        int? allCopies = ShardBytes is null ? null : Mapped.Length;
        ServesIo = !hasStatus || row[9].GetBoolean();
        Copies = hasStatus ? (int?)row[10].GetSize() : allCopies;
    }

    /// <summary>Such as <c>1.2f</c>.</summary>
    public string Id { get; }

    /// <summary>Its pool.</summary>
    public PlacementPool Pool { get; }

    /// <summary>Such as <c>active+clean</c>; <c>unknown</c> until it is reported for the current up set.</summary>
    public string State { get; }

    /// <summary>The estimated space that one shard or replica takes on an OSD; null if it is unknown.</summary>
    public long? ShardBytes { get; }

    /// <summary>Its OSDs by CRUSH and upmaps, even those that are down. Shard positions refer to this list.</summary>
    public ImmutableArray<int> Mapped { get; }

    /// <summary>Its OSDs without upmaps.</summary>
    public ImmutableArray<int> Crush { get; }

    /// <summary>The up set.</summary>
    public ImmutableArray<int> Up { get; }

    /// <summary>The acting set as last reported, which is where the data is.</summary>
    public ImmutableArray<int> Acting { get; }

    /// <summary>Whether the up set has a shard that the acting set lacks.</summary>
    public bool IsMoving { get; }

    /// <summary>Why no upmap pair can move this PG; otherwise null.</summary>
    public string? Pinned { get; }

    /// <summary>The degraded and misplaced copies of its objects. It falls while recovery or backfill makes progress.</summary>
    public long ObjectsToCopy { get; }

    /// <summary>Whether its OSDs that are up can serve I/O once it has peered. Without a report, only the map is considered.</summary>
    public bool ServesIo { get; }

    /// <summary>The fewest copies, or different shards, that any of its objects has on OSDs that are up; null if it is unknown.</summary>
    public int? Copies { get; }

    /// <summary>Checks a move against every level of the CRUSH rule, without calling the host. It does not check free space.</summary>
    /// <param name="position">The shard's index in <see cref="Mapped"/>.</param>
    /// <param name="osd">The target.</param>
    /// <param name="mapped">The PG's OSDs after the moves that are already planned; <see cref="Mapped"/> by default.</param>
    /// <returns>Whether an upmap may make the move.</returns>
    public bool CanMove(int position, int osd, ReadOnlySpan<int> mapped = default)
    {
        mapped = mapped.IsEmpty ? Mapped.AsSpan() : mapped;
        return Pinned is null && position >= 0 && position < mapped.Length && mapped[position] != PlacementModel.NoOsd
            && !mapped.Contains(osd)
            && Pool.Compiled.Allows(mapped, position, osd)
            && !(Pool.IsErasure && ClosesCycle(mapped, position, osd));
    }

    /// <summary>Finds all OSDs for which <see cref="CanMove"/> is true.</summary>
    /// <param name="position">The shard's index in <see cref="Mapped"/>.</param>
    /// <param name="mapped">The PG's OSDs after the moves that are already planned; <see cref="Mapped"/> by default.</param>
    /// <returns>Their IDs in ascending order.</returns>
    public IReadOnlyList<int> Targets(int position, ReadOnlySpan<int> mapped = default)
    {
        var osds = mapped.ToArray();
        var allowed = Pool.Compiled.Allowed.ElementAtOrDefault(position) ?? [];
        return [.. allowed.Where(osd => CanMove(position, osd, osds)).Order()];
    }

    // Upmap pairs cannot express shards that take each other's OSDs.
    private bool ClosesCycle(ReadOnlySpan<int> mapped, int position, int osd)
    {
        var owner = Crush.IndexOf(osd);
        for (var step = 0; step < mapped.Length && owner >= 0 && owner != position; step++)
        {
            owner = Crush.IndexOf(mapped[owner]);
        }

        return owner == position && Crush[position] != osd;
    }
}
