using System.Globalization;
using System.Text;

namespace MgrPlatform.Configuration;

/// <summary>
/// An embedded table with one option per row and its name in the first column. A row is found by searching the bytes, so a short-lived
/// process such as <c>mgrp ceph</c> decodes only the rows that it uses.
/// </summary>
internal sealed class OptionTableFile(string resource)
{
    private byte[] Bytes => field ??= Load();

    public IEnumerable<string[]> Rows() =>
        Encoding.UTF8.GetString(Bytes).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static row => row.Split('\t'));

    public string[]? FindRow(string name)
    {
        if (name.Length == 0 || name.AsSpan().ContainsAny('\t', '\n'))
        {
            return null;
        }

        var start = Bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes("\n" + name + "\t"));
        if (start < 0)
        {
            return null;
        }

        var row = Bytes.AsSpan(start + 1);
        return Encoding.UTF8.GetString(row[..row.IndexOf((byte)'\n')]).Split('\t');
    }

    /// <summary>Decodes a row of a release's table. The columns are described in the project's README.</summary>
    public static ConfigOption ToOption(string[] row)
    {
        var choices = Cell(row, 5).Split('|', StringSplitOptions.RemoveEmptyEntries);
        return new ConfigOption(row[0], row[1], row[2], row[3] == "1", Cell(row, 4), choices, Bound(Cell(row, 6)), Bound(Cell(row, 7)));
    }

    /// <summary>Returns a cell, or an empty string if it is missing, because rows omit their trailing empty cells.</summary>
    public static string Cell(string[] row, int column) => column < row.Length ? row[column] : "";

    private static decimal? Bound(string text) => text.Length == 0 ? null : decimal.Parse(text, CultureInfo.InvariantCulture);

    private byte[] Load()
    {
        using var stream = typeof(OptionTableFile).Assembly.GetManifestResourceStream(resource)
            ?? throw new InvalidOperationException($"the assembly has no resource {resource}");

        // With a line feed at each end, the first and the last row need no special case.
        var bytes = new byte[stream.Length + 2];
        bytes[0] = bytes[^1] = (byte)'\n';
        stream.ReadExactly(bytes.AsSpan(1, bytes.Length - 2));
        return bytes;
    }
}
