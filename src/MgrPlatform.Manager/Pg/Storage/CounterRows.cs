using System.Numerics;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>The <see cref="PgCounters"/> of a page's PGs, one row each, without the columns that have always been zero.</summary>
/// <param name="Columns">A bit for each word that is stored.</param>
internal readonly record struct CounterRows(ulong Columns, long[] Words)
{
    private const ulong AllColumns = ulong.MaxValue >> (64 - PgCounters.WordCount);

    private int Width { get; } = BitOperations.PopCount(Columns);

    public Span<long> Row(int row) => Words.AsSpan(row * Width, Width);

    /// <summary>The word in one column, which is zero if the column is not stored.</summary>
    public long Word(int row, int column)
    {
        var bit = 1UL << column;
        return (Columns & bit) == 0 ? 0 : Words[(row * Width) + BitOperations.PopCount(Columns & (bit - 1))];
    }

    /// <summary>The columns that are not stored, and that are not zero in <paramref name="counters"/>.</summary>
    public ulong MissingColumns(in PgCounters counters)
    {
        var missing = 0UL;
        for (var left = ~Columns & AllColumns; left != 0; left &= left - 1)
        {
            var column = BitOperations.TrailingZeroCount(left);
            if (counters[column] != 0)
            {
                missing |= 1UL << column;
            }
        }

        return missing;
    }

    /// <summary>Compares only the stored columns.</summary>
    public bool HasRow(int row, in PgCounters counters)
    {
        var at = row * Width;
        for (var left = Columns; left != 0; left &= left - 1)
        {
            if (Words[at++] != counters[BitOperations.TrailingZeroCount(left)])
            {
                return false;
            }
        }

        return true;
    }

    public void Read(int row, out PgCounters counters)
    {
        counters = default;
        var at = row * Width;
        for (var left = Columns; left != 0; left &= left - 1)
        {
            counters[BitOperations.TrailingZeroCount(left)] = Words[at++];
        }
    }

    /// <summary>Replaces a row, and adds the change to <paramref name="sum"/>. No column may be missing.</summary>
    public void Write(int row, in PgCounters counters, ref PgCounters sum)
    {
        var left = Columns;
        foreach (ref var word in Row(row))
        {
            var column = BitOperations.TrailingZeroCount(left);
            sum[column] = unchecked(sum[column] + counters[column] - word);
            word = counters[column];
            left &= left - 1;
        }
    }

    /// <summary>A copy with more columns or another number of rows. What is new is zero.</summary>
    public CounterRows Reshape(ulong columns, int rows)
    {
        var reshaped = new CounterRows(columns, new long[rows * BitOperations.PopCount(columns)]);
        var keptRows = Width == 0 ? 0 : Math.Min(rows, Words.Length / Width);
        for (var left = Columns; left != 0; left &= left - 1)
        {
            var lowerColumns = (1UL << BitOperations.TrailingZeroCount(left)) - 1;
            var from = BitOperations.PopCount(Columns & lowerColumns);
            var to = BitOperations.PopCount(columns & lowerColumns);
            for (var row = 0; row < keptRows; row++)
            {
                reshaped.Words[(row * reshaped.Width) + to] = Words[(row * Width) + from];
            }
        }

        return reshaped;
    }
}
