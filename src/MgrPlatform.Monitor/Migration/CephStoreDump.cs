using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Migration;

/// <summary>One entry of a store.</summary>
internal sealed record DumpedEntry(string Prefix, string Key, byte[] Value);

/// <summary>
/// Parses the output of <c>ceph-kvstore-tool dump</c>. An entry is a line with prefix and key, rows of up to 16 bytes in hex, and a line
/// with the length. A star replaces rows that repeat the last byte. Errors never quote a row, because values hold secrets.
/// </summary>
internal static class CephStoreDump
{
    private const int OffsetDigits = 8;
    private const int MaxValueSize = 1 << 30;

    public static IEnumerable<DumpedEntry> Parse(TextReader text)
    {
        while (text.ReadLine() is { } line)
        {
            if (line.Length == 0)
            {
                continue;
            }

            if (line.Split('\t') is not [var prefix, var key])
            {
                throw Malformed("an entry's name");
            }

            yield return new DumpedEntry(Unescape(prefix), Unescape(key), ParseValue(text));
        }
    }

    /// <summary>Reads the lines after an entry's name. An empty value is an empty line.</summary>
    public static byte[] ParseValue(TextReader text)
    {
        var value = new ArrayBufferWriter<byte>();
        var isRepeating = false;
        while (true)
        {
            var line = text.ReadLine() ?? throw Malformed("the end of a value");
            if (line.Length == 0 && value.WrittenCount == 0)
            {
                return [];
            }

            if (line == "*" && value.WrittenCount > 0)
            {
                isRepeating = true;
                continue;
            }

            var gap = ParseOffset(line) - value.WrittenCount;
            if (gap < 0 || (gap > 0 && !isRepeating))
            {
                throw Malformed("consecutive rows");
            }

            if (gap > 0)
            {
                var last = value.WrittenSpan[^1];
                value.GetSpan(gap)[..gap].Fill(last);
                value.Advance(gap);
            }

            if (line.Length == OffsetDigits)
            {
                return value.WrittenSpan.ToArray();
            }

            isRepeating = false;
            ParseRow(line, value);
        }
    }

    /// <summary>Undoes the %XX escapes of a prefix or key.</summary>
    public static string Unescape(string name)
    {
        var bytes = System.Web.HttpUtility.UrlDecodeToBytes(name);
        return Utf8.IsValid(bytes) && !bytes.Contains((byte)0)
            ? Encoding.UTF8.GetString(bytes)
            : throw new MonitorStoreException(
                $"the key '{name}' is not UTF-8 text; remove it with 'ceph config-key rm KEY', where KEY has a byte for each %XX");
    }

    private static int ParseOffset(string line) =>
        line.Length >= OffsetDigits
        && uint.TryParse(line.AsSpan(0, OffsetDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var offset)
        && offset <= MaxValueSize
            ? (int)offset
            : throw Malformed("an offset");

    private static void ParseRow(string line, ArrayBufferWriter<byte> value)
    {
        const int BytesPerRow = 16;
        var end = line.IndexOf('|', StringComparison.Ordinal);
        if (end < 0)
        {
            throw Malformed("a whole row");
        }

        var row = value.GetSpan(BytesPerRow);
        var count = 0;
        var digits = line.AsSpan(OffsetDigits..end).TrimStart(' ');
        while (!digits.IsEmpty)
        {
            if (count == BytesPerRow || digits.Length < 2 || !char.IsAsciiHexDigit(digits[0]) || !char.IsAsciiHexDigit(digits[1]))
            {
                throw Malformed("a row of hex digits");
            }

            row[count++] = (byte)((Nibble(digits[0]) << 4) | Nibble(digits[1]));
            digits = digits[2..].TrimStart(' ');
        }

        value.Advance(count);
    }

    private static int Nibble(char digit) => digit <= '9' ? digit - '0' : char.ToLowerInvariant(digit) - 'a' + 10;

    private static MonitorStoreException Malformed(string expected) =>
        new($"cannot parse the output of ceph-kvstore-tool: expected {expected}");
}
