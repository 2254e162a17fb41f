using System.Buffers;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>Extracts the JSON from a saved <c>ceph report</c>, which may be compressed, re-encoded or between other lines.</summary>
internal static partial class ReportText
{
    /// <summary>The JSON must start within this many bytes.</summary>
    public const int HeadBytes = 16 * 1024;

    private static readonly SearchValues<byte> NonFiniteLetters = SearchValues.Create("nNaAiIfFty"u8);

    /// <summary>Whether the file is text with a JSON object, or Ceph's checksum line. Rewinds the file.</summary>
    public static bool IsReport(Stream file)
    {
        try
        {
            using var gzip = OpenGzip(file);
            var buffer = new byte[HeadBytes];
            var length = (gzip ?? file).ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            var head = HeadOf(ToUtf8(buffer.AsMemory(0, length)).Span);
            var start = JsonStart().Match(head);
            return start.Success ? !head.AsSpan(0, start.Index).Contains('\0') : head.StartsWith("report ", StringComparison.Ordinal);
        }
        catch (InvalidDataException)
        {
            return false;
        }
        finally
        {
            file.Position = 0;
        }
    }

    /// <summary>Returns UTF-8 with the file's line numbers, in which <c>nan</c> and <c>inf</c> have become empty strings.</summary>
    public static ReadOnlyMemory<byte> ReadJson(Stream file, string name)
    {
        var text = ToUtf8(ReadAll(file, name));
        var head = HeadOf(text.Span);
        if (JsonStart().Match(head) is not { Success: true } match)
        {
            throw new SnapshotException($"{name} has the checksum line of a report, but no JSON; save it with 'ceph report > FILE'");
        }

        var start = match.Index + match.Length - 1;
        var end = CleanValue(text.Span, start) ?? throw new SnapshotException($"{name} is truncated: its JSON does not end; copy it again");
        var isRepeated = text.Span[..end].IndexOf("\"osdmap\""u8) >= 0 && text.Span[end..].IndexOf("\"osdmap\""u8) >= 0;
        return isRepeated ? throw new SnapshotException($"{name} contains more than one report; keep only one") : RequireUtf8(text[..end]);
    }

    /// <summary>For finding ASCII patterns. With Latin-1, an index into the result is also one into the bytes.</summary>
    public static string HeadOf(ReadOnlySpan<byte> text) => Encoding.Latin1.GetString(text[..Math.Min(text.Length, HeadBytes)]);

    public static GZipStream? OpenGzip(Stream file)
    {
        var isGzip = file.ReadByte() == 0x1f && file.ReadByte() == 0x8b;
        file.Position = 0;
        return isGzip ? new GZipStream(file, CompressionMode.Decompress, leaveOpen: true) : null;
    }

    private static Memory<byte> ReadAll(Stream file, string name)
    {
        using var gzip = OpenGzip(file);
        using var content = new MemoryStream();
        var buffer = new byte[HeadBytes];
        try
        {
            while ((gzip ?? file).Read(buffer) is > 0 and var count)
            {
                if (Math.Max(file.Length, content.Length + count) > SnapshotFormat.MaxReportBytes)
                {
                    throw new SnapshotException(
                        $"{name} is too large: the limit for a report is {SnapshotFormat.MaxReportBytes / SnapshotFormat.Mebibyte} MiB");
                }

                content.Write(buffer, 0, count);
            }
        }
        catch (InvalidDataException error)
        {
            throw new SnapshotException($"{name} is damaged: it cannot be unpacked; copy it again in binary mode", error);
        }

        return content.GetBuffer().AsMemory(0, (int)content.Length);
    }

    /// <summary>Leaves UTF-8 in place, because a report can be large. <see cref="RequireUtf8"/> checks the part that is JSON.</summary>
    public static Memory<byte> ToUtf8(Memory<byte> text)
    {
        var array = MemoryMarshal.TryGetArray<byte>(text, out var segment) ? segment : text.ToArray();
        using var reader = new StreamReader(new MemoryStream(array.Array!, array.Offset, array.Count), new UTF8Encoding(false));
        reader.Peek();
        var encoding = reader.CurrentEncoding;
        text = text[encoding.Preamble.Length..];
        return encoding is UTF8Encoding ? text : Encoding.UTF8.GetBytes(encoding.GetString(text.Span));
    }

    /// <exception cref="InvalidDataException">It has another encoding, in which names would be misread.</exception>
    public static ReadOnlyMemory<byte> RequireUtf8(ReadOnlyMemory<byte> json) => Utf8.IsValid(json.Span) && !json.Span.Contains((byte)0)
        ? json
        : throw new InvalidDataException("its JSON is not UTF-8; save it as UTF-8");

    /// <summary>Blanks the text before an object or list, and replaces the numbers that JSON does not allow.</summary>
    /// <returns>Where the value ends, or null if it does not.</returns>
    public static int? CleanValue(Span<byte> text, int start)
    {
        foreach (ref var character in text[..start])
        {
            character = character == '\n' ? character : (byte)' ';
        }

        var (opening, closing) = text[start] == '[' ? ('[', ']') : ('{', '}');
        var depth = 0;
        var isInString = false;
        for (var at = 0; at < text.Length; at++)
        {
            switch ((char)text[at], isInString)
            {
                case ('"', _):
                    isInString = !isInString;
                    break;
                case ('\\', true):
                    at++;
                    break;
                case ('\n', true):
                    return text.Length; // The parser reports the line.
                case (var character, false) when character == opening:
                    depth++;
                    break;
                case (var character, false) when character == closing && --depth == 0:
                    return at + 1;
                case ('n' or 'N' or 'i' or 'I', false):
                    at += ReplaceNonFinite(text, at) - 1;
                    break;
                default:
                    break;
            }
        }

        return null;
    }

    /// <returns>The length of the word.</returns>
    private static int ReplaceNonFinite(Span<byte> text, int at)
    {
        var length = text[at..].IndexOfAnyExcept(NonFiniteLetters);
        var word = length < 0 ? text[at..] : text.Slice(at, length);
        if (Ascii.EqualsIgnoreCase(word, "nan"u8) || Ascii.EqualsIgnoreCase(word, "inf"u8) || word.SequenceEqual("Infinity"u8))
        {
            text.Slice(at - 1, 1).Replace((byte)'-', (byte)' ');
            word.Fill((byte)' ');
            "\"\""u8.CopyTo(word);
        }

        return word.Length;
    }

    /// <summary>Joined files and copied text can have invisible characters, which are not ASCII, before the JSON.</summary>
    [GeneratedRegex(@"(^|\r)[ \t\x80-\xff]*(report [0-9]+ *)?\{", RegexOptions.Multiline)]
    private static partial Regex JsonStart();
}
