using System.Buffers;

namespace MgrPlatform.Wire.Text;

/// <summary>A table that is collected row by row. For one with a row per PG, use <see cref="TableWriter"/> directly.</summary>
/// <param name="columns">Each column's heading, and whether its cells are right-aligned.</param>
public sealed class TextTable(params (string Heading, bool Right)[] columns)
{
    private readonly List<string[]> _rows = [];

    /// <summary>Aligns the headings like their cells. By default, they are left-aligned.</summary>
    public bool HeadingsFollow { get; init; }

    public void Add(params string[] cells) => _rows.Add(cells);

    public void WriteTo(IBufferWriter<byte> output) => TableWriter.Write(output, columns, WriteCells, HeadingsFollow);

    public override string ToString()
    {
        var output = new ArrayBufferWriter<byte>();
        WriteTo(output);
        return System.Text.Encoding.UTF8.GetString(output.WrittenSpan);
    }

    private void WriteCells(TableWriter table)
    {
        foreach (var row in _rows)
        {
            foreach (var cell in row.AsSpan(0, columns.Length))
            {
                table.Cell(cell);
            }
        }
    }
}
