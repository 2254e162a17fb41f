using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>The layout of an erasure code, as far as a pool's size, stripe width and CRUSH rule must match it.</summary>
/// <param name="Alignment">The size of a chunk must be a multiple of this many bytes.</param>
internal sealed record ErasureCode(int DataChunks, int CodingChunks, long Alignment)
{
    /// <summary>The limit exists because OSDs store a shard's ID in a signed byte.</summary>
    public const int MaxChunks = 127;

    /// <summary>The default <c>osd_max_object_size</c>. A longer stripe would not fit into any object.</summary>
    public const long MaxStripeSize = 128 << 20;

    public int Chunks => DataChunks + CodingChunks;

    /// <summary>OSDs abort if they have to split a stripe into smaller chunks than this.</summary>
    public long MinChunkSize { get; init; } = 1;

    /// <summary>The <c>choose</c> steps of the code's CRUSH rule; null for one shard per failure domain.</summary>
    public IReadOnlyList<PlacementStep>? Placement { get; init; }

    /// <summary>The pool's default <c>min_size</c>: k+1, or k if there is only one coding chunk.</summary>
    public int MinSize => DataChunks + Math.Min(1, CodingChunks - 1);

    /// <summary>Returns the chunk size in bytes: <paramref name="stripeUnit"/>, rounded up to the alignment.</summary>
    public long ChunkSize(long stripeUnit) => (stripeUnit + Alignment - 1) / Alignment * Alignment;

    /// <summary>Creates a code. Throws EINVAL if it has more than <see cref="MaxChunks"/> chunks or an impossible alignment.</summary>
    public static ErasureCode Of(int dataChunks, int codingChunks, long alignment)
    {
        if (dataChunks + codingChunks > MaxChunks)
        {
            throw new CommandException(
                Errno.Invalid, $"{dataChunks} data and {codingChunks} coding chunks: a PG can have at most {MaxChunks} shards");
        }

        if (alignment is < 1 or > MaxStripeSize)
        {
            throw new CommandException(
                Errno.Invalid, $"chunks would be multiples of {alignment} bytes; choose a smaller packetsize, w, k or m");
        }

        return new ErasureCode(dataChunks, codingChunks, alignment);
    }
}

/// <summary>A <c>choose</c> or <c>chooseleaf</c> step in the CRUSH rule of an erasure-coded pool.</summary>
/// <param name="Count">The number of buckets to choose; 0 means the pool's size.</param>
internal sealed record PlacementStep(bool ToLeaf, string Type, int Count);
