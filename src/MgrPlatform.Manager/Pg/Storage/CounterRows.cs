using System.Numerics;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>The <see cref="PgCounters"/> of a page's PGs, one row each, without the columns that have always been zero.</summary>
/// <param name="Columns">A bit for each word that is stored.</param>
internal readonly record struct CounterRows(ulong Columns, long[] Words)
{
    private int Width => BitOperations.PopCount(Columns);

    /// <summary>The columns in which two rows differ.</summary>
    public static ulong Differences(in PgCounters left, in PgCounters right)
    {
        var columns = 0UL;
        for (var column = PgCounters.WordCount - 1; column >= 0; column--)
        {
            columns = (columns << 1) | (left[column] == right[column] ? 0UL : 1UL);
        }

        return columns;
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

    /// <summary>The columns that are not stored must be zero in <paramref name="counters"/>.</summary>
    public void Write(int row, in PgCounters counters)
    {
        var at = row * Width;
        for (var left = Columns; left != 0; left &= left - 1)
        {
            Words[at++] = counters[BitOperations.TrailingZeroCount(left)];
        }
    }

    /// <summary>A copy with more columns or another number of rows. What is new is zero.</summary>
    public CounterRows Reshape(ulong columns, int rows)
    {
        var reshaped = new CounterRows(columns, new long[rows * BitOperations.PopCount(columns)]);
        for (var row = 0; row < rows && row * Width < Words.Length; row++)
        {
            Read(row, out var counters);
            reshaped.Write(row, counters);
        }

        return reshaped;
    }
}
