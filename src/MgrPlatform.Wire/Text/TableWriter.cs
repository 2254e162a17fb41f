using System.Buffers;
using System.Globalization;
using System.Runtime.CompilerServices;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Text;

/// <summary>
/// Writes a table as Ceph prints them, in UTF-8: two spaces between columns, and every cell padded to its column. It keeps no cells.
/// Instead, the caller supplies them twice: first for the widths of the columns, and then for the output.
/// </summary>
public sealed class TableWriter
{
    private const int Gap = 2;
    private const int MaxNumberLength = 20;

    private readonly (string Heading, bool Right)[] _columns;
    private readonly int[] _widths;
    private IBufferWriter<byte>? _output; // Null while measuring.
    private byte[] _line = new byte[256];
    private int _length;
    private int _cellStart;
    private int _column;

    private TableWriter((string Heading, bool Right)[] columns)
    {
        _columns = columns;
        _widths = new int[columns.Length];
    }

    /// <param name="columns">Each column's heading, and whether its cells are right-aligned.</param>
    /// <param name="writeCells">Writes all cells, row by row. It is called twice and must write the same cells both times.</param>
    /// <param name="headingsFollow">Aligns the headings like their cells. By default, they are left-aligned.</param>
    public static void Write(
        IBufferWriter<byte> output, (string Heading, bool Right)[] columns, Action<TableWriter> writeCells, bool headingsFollow = false)
    {
        var table = new TableWriter(columns);
        WritePass();
        table._output = output;
        WritePass();

        void WritePass()
        {
            foreach (var (heading, right) in columns)
            {
                table.Cell(heading, right && headingsFollow);
            }

            writeCells(table);
        }
    }

    public void Cell(string text) => Cell(text, _columns[_column].Right);

    public void Cell(long number) => Append(number).EndCell();

    public void Cell(UTime time) => Advance(time.Format(Free(UTime.MaxTextLength))).EndCell();

    public void Cell(PgId id) => Advance(id.Format(Free(PgId.MaxTextLength))).EndCell();

    public void Cell(EVersion version) => Advance(version.Format(Free(EVersion.MaxTextLength))).EndCell();

    /// <summary>Adds a part to a cell that <see cref="EndCell()"/> completes.</summary>
    public TableWriter Append(ReadOnlySpan<byte> ascii)
    {
        ascii.CopyTo(Free(ascii.Length));
        return Advance(ascii.Length);
    }

    /// <inheritdoc cref="Append(ReadOnlySpan{byte})"/>
    public TableWriter Append(long number)
    {
        number.TryFormat(Free(MaxNumberLength), out var length, default, CultureInfo.InvariantCulture);
        return Advance(length);
    }

    /// <inheritdoc cref="Append(ReadOnlySpan{byte})"/>
    public TableWriter Append(ulong number)
    {
        number.TryFormat(Free(MaxNumberLength), out var length, default, CultureInfo.InvariantCulture);
        return Advance(length);
    }

    public void EndCell() => EndCell(_length - _cellStart, _columns[_column].Right);

    private void Cell(string text, bool right)
    {
        if (_output is not null)
        {
            var utf8 = System.Text.Encoding.UTF8;
            Advance(utf8.GetBytes(text, Free(utf8.GetMaxByteCount(text.Length))));
        }

        EndCell(text.Length, right);
    }

    private void EndCell(int width, bool right)
    {
        if (_output is null)
        {
            _widths[_column] = Math.Max(_widths[_column], width);
        }
        else
        {
            Pad(_widths[_column] - width, right);
        }

        if (++_column == _columns.Length)
        {
            EndLine();
        }

        _cellStart = _length;
    }

    private void Pad(int padding, bool right)
    {
        Free(padding + Gap)[..(padding + Gap)].Fill((byte)' ');
        if (right && padding > 0)
        {
            _line.AsSpan(_cellStart.._length).CopyTo(_line.AsSpan(_cellStart + padding));
            _line.AsSpan(_cellStart, padding).Fill((byte)' ');
        }

        _length += padding + Gap;
    }

    private void EndLine()
    {
        if (_output is not null)
        {
            _length -= Gap;
            Append("\n"u8);
            _output.Write(_line.AsSpan(0, _length));
        }

        _column = 0;
        _length = 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Free(int needed)
    {
        if (_length + needed > _line.Length)
        {
            Array.Resize(ref _line, 2 * (_length + needed));
        }

        return _line.AsSpan(_length);
    }

    private TableWriter Advance(int count)
    {
        _length += count;
        return this;
    }
}
