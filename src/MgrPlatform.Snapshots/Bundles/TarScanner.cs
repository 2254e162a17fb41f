using System.Numerics;
using System.Text;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>
/// Lists the entries of a tar archive, and interprets only their names, types and sizes. .NET's <c>TarReader</c> gives up on the whole
/// archive at a sparse file, a user ID above 2^31 or a line break in a long name, and sosreports have all of these.
/// </summary>
/// <param name="stream">After <see cref="Next"/>, the caller may read the entry's content from it.</param>
internal sealed class TarScanner(LimitedStream stream)
{
    private const int BlockBytes = 512;

    /// <summary>For all headers of one entry.</summary>
    private const int MaxHeaderBytes = 1024 * 1024;

    private readonly byte[] _header = new byte[BlockBytes];
    private readonly byte[] _skipped = new byte[64 * 1024];
    private long _contentEnd;

    /// <summary>Returns null at the archive's end marker.</summary>
    /// <exception cref="InvalidDataException">A header is damaged.</exception>
    /// <exception cref="EndOfStreamException">The archive is truncated.</exception>
    public Entry? Next()
    {
        stream.Allow(_contentEnd - stream.Position + MaxHeaderBytes);
        Dictionary<string, string> attributes = [];
        while (ReadHeader())
        {
            var type = (char)_header[156];
            var length = NumberOf(_header.AsSpan(124, 12));
            switch (type)
            {
                case 'L':
                    attributes["path"] = TextOf(ReadExtension(length));
                    break;
                case 'x':
                    AddPaxAttributes(ReadExtension(length), attributes);
                    break;
                case 'g' or 'K':
                    ReadExtension(length);
                    break;
                default:
                    return Open(type, length, attributes);
            }
        }

        return null;
    }

    private static string TextOf(ReadOnlySpan<byte> field) =>
        Encoding.UTF8.GetString(field.IndexOf((byte)0) is >= 0 and var end ? field[..end] : field);

    /// <summary>A number is octal text. GNU tar writes one that does not fit in binary, and marks it in the first byte.</summary>
    private static long NumberOf(ReadOnlySpan<byte> field) =>
        field[0] == 0x80 ? (long)new BigInteger(field[1..], isBigEndian: true) : Convert.ToInt64("0" + TextOf(field).Trim(), 8);

    /// <summary>Each record is <c>LENGTH KEY=VALUE</c> and a line break. The length includes all of that.</summary>
    private static void AddPaxAttributes(ReadOnlySpan<byte> records, Dictionary<string, string> attributes)
    {
        while (records.IndexOf((byte)' ') is > 0 and var space)
        {
            if (!int.TryParse(records[..space], out var length) || length < space + 2 || length > records.Length)
            {
                throw new InvalidDataException("an extended header has an invalid length");
            }

            var pair = TextOf(records[(space + 1)..(length - 1)]).Split('=', 2);
            attributes[pair[0]] = pair[^1];
            records = records[length..];
        }
    }

    private bool ReadHeader()
    {
        var start = (_contentEnd + BlockBytes - 1) / BlockBytes * BlockBytes;
        while (stream.Position < start)
        {
            stream.ReadExactly(_skipped, 0, (int)Math.Min(_skipped.Length, start - stream.Position));
        }

        stream.ReadExactly(_header);
        if (!_header.AsSpan().ContainsAnyExcept((byte)0))
        {
            return false;
        }

        // The checksum counts its own field as spaces. Some old programs add signed bytes.
        var field = _header.AsSpan(148, 8);
        var checksum = NumberOf(field);
        field.Fill((byte)' ');
        var isIntact = checksum == _header.Sum(static value => value) || checksum == _header.Sum(static value => unchecked((sbyte)value));
        return isIntact ? true : throw new InvalidDataException("a header has the wrong checksum");
    }

    private byte[] ReadExtension(long length)
    {
        var content = length is >= 0 and < MaxHeaderBytes ? new byte[length] : throw new NotSupportedException("a header exceeds 1 MiB");
        stream.ReadExactly(content);
        _contentEnd = stream.Position;
        return content;
    }

    private Entry Open(char type, long headerLength, Dictionary<string, string> attributes)
    {
        var name = attributes.GetValueOrDefault("path") ?? NameInHeader();
        var length = long.TryParse(attributes.GetValueOrDefault("size"), out var extended) ? extended : headerLength;
        if (length is < 0 or > long.MaxValue / 2)
        {
            throw new InvalidDataException("an entry has an invalid size");
        }

        // The list of a sparse file's holes can continue in further blocks, which the size does not count.
        var continues = type == 'S' && _header[482] != 0;
        while (continues)
        {
            stream.ReadExactly(_header);
            continues = _header[504] != 0;
        }

        _contentEnd = stream.Position + length;
        stream.Allow(length);
        return new Entry(name.StartsWith("./", StringComparison.Ordinal) ? name[2..] : name, type, length);
    }

    private string NameInHeader()
    {
        // GNU tar has another magic, and keeps other fields where POSIX has the folder.
        var folder = _header.AsSpan(257).StartsWith("ustar\0"u8) ? TextOf(_header.AsSpan(345, 155)) : "";
        var name = TextOf(_header.AsSpan(0, 100));
        return folder.Length > 0 ? $"{folder}/{name}" : name;
    }

    internal sealed record Entry(string Name, char Type, long Length)
    {
        public bool IsFile => Type is '0' or '\0';

        public bool IsLink => Type is '1' or '2';
    }
}
