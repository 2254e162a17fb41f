using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>What OSDs make of an object in an erasure-coded pool, as far as the pool must agree with it.</summary>
/// <param name="Alignment">A chunk is a multiple of so many bytes.</param>
internal sealed record ErasureCode(int DataChunks, int CodingChunks, long Alignment)
{
    /// <summary>OSDs number the chunks of a group with a signed byte.</summary>
    public const int MaxChunks = 127;

    /// <summary><c>osd_max_object_size</c>: no object could hold a longer stripe.</summary>
    public const long MaxStripeSize = 128 << 20;

    public int Chunks => DataChunks + CodingChunks;

    /// <summary>OSDs abort when they are to cut a stripe into smaller chunks than this.</summary>
    public long MinChunkSize { get; init; } = 1;

    /// <summary>Over which buckets a rule spreads the chunks; null for one place in each failure domain.</summary>
    public IReadOnlyList<PlacementStep>? Placement { get; init; }

    /// <summary>From how many chunks on a group serves clients: one more than it needs, where there are two to lose.</summary>
    public int MinSize => DataChunks + Math.Min(1, CodingChunks - 1);

    /// <summary>The bytes in a chunk for which <paramref name="stripeUnit"/> bytes are wished.</summary>
    public long ChunkSize(long stripeUnit) => (stripeUnit + Alignment - 1) / Alignment * Alignment;

    /// <summary>Refuses what an OSD could not number, and what a group could not tell apart.</summary>
    public static ErasureCode Of(int dataChunks, int codingChunks, long alignment) =>
        dataChunks + codingChunks > MaxChunks
            ? throw new CommandException(
                Errno.Invalid, $"{dataChunks} data and {codingChunks} coding chunks: a PG can have at most {MaxChunks} shards")
            : alignment is < 1 or > MaxStripeSize
                ? throw new CommandException(
                    Errno.Invalid, $"chunks would be multiples of {alignment} bytes; choose a smaller packetsize, w, k or m")
                : new ErasureCode(dataChunks, codingChunks, alignment);
}

/// <summary>A step of a rule for erasure-coded pools: so many buckets of a type, or one device in each.</summary>
/// <param name="Count">0 for as many as the pool has places.</param>
internal sealed record PlacementStep(bool ToLeaf, string Type, int Count);
