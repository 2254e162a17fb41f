using System.Text;
using System.Text.Unicode;

namespace MgrPlatform.Wire.Text;

/// <summary>
/// Splits a ceph.conf or a keyring, which has the same syntax, into section headers and options.
/// <para>
/// A comment starts with # or ;, even after a value, unless that character is escaped with a backslash or is inside quotes. A
/// backslash at the end of a line continues the line. Elsewhere in a value, it escapes the next character.
/// </para>
/// <para>
/// Error messages quote at most a short name from the file, because other text could be a secret key.
/// </para>
/// </summary>
/// <param name="isForCeph">
/// Whether Ceph's programs also read the file, so that their rules apply: a comment starts even inside quotes, and spaces are part
/// of a section's name.
/// </param>
public sealed class ConfScanner(string text, bool isForCeph = false)
{
    private const char End = '\0';
    private const int MaxQuoteLength = 32; // Shorter than any key, which has at least 40 characters.
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    // A file without line feeds may use carriage returns as line endings.
    private readonly string _text = text.Contains('\n') ? text : text.Replace('\r', '\n');
    private int _position;
    private int _lineStart;
    private int _line = 1;

    /// <summary>A section header, for which <c>Section</c> is set, or an option with a key and a value.</summary>
    public readonly record struct Item(string? Section, string Key, string Value, int Line)
    {
        public ConfFormatException Error(string what) => new(Line, 1, "", what);
    }

    private char Current => _position < _text.Length ? _text[_position] : End;

    private bool AtEnd => _position >= _text.Length;

    private bool IsLineEnd => AtEnd || Current is '\n' or '\r';

    private bool IsComment => Current is '#' or ';';

    /// <summary>Decodes a file's bytes as UTF-8.</summary>
    /// <exception cref="ConfFormatException">The file is not valid UTF-8. Guessing another encoding could change its values.</exception>
    public static string Decode(ReadOnlySpan<byte> file)
    {
        try
        {
            using var reader = new StreamReader(new MemoryStream(file.ToArray()), Strict, detectEncodingFromByteOrderMarks: false);
            return reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            Utf8.ToUtf16(file, new char[file.Length], out var validBytes, out _, replaceInvalidSequences: false);
            var line = 1 + file[..validBytes].Count((byte)'\n');
            throw new ConfFormatException(line, 0, "", "the file is not valid UTF-8; save it as UTF-8");
        }
    }

    /// <summary>Normalizes an option name: <c>mon host</c> and <c>mon-host</c> become <c>mon_host</c>.</summary>
    public static string NormalName(string name) =>
        string.Join('_', name.Split([' ', '\t', '_', '-'], StringSplitOptions.RemoveEmptyEntries));

    /// <summary>
    /// Whether an error message may quote this text, which is true only for a short name. Anything else could be a secret key,
    /// because users pass the wrong file or save a key in another format.
    /// </summary>
    public static bool IsShowable(string written) =>
        written.Length is > 0 and <= MaxQuoteLength && !written.StartsWith("AQ", StringComparison.Ordinal)
            && !written.StartsWith("Ag", StringComparison.Ordinal)
            && written.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is ' ' or '_' or '-' or '.');

    /// <summary>Returns the name in quotation marks, or "this line" if it must not be shown.</summary>
    public static string Quote(string written) => IsShowable(written) ? $"\"{written}\"" : "this line";

    /// <exception cref="ConfFormatException">A line is not a section header, an option, a comment or blank.</exception>
    public bool TryRead(out Item item)
    {
        while (!AtEnd)
        {
            SkipBlanks();
            if (IsLineEnd || IsComment)
            {
                SkipLine();
                continue;
            }

            var line = _line;
            if (Current == '[')
            {
                item = new Item(ReadSection(), "", "", line);
            }
            else
            {
                var key = ReadKey();
                SkipBlanks();
                item = new Item(null, key, Current is '"' or '\'' ? ReadQuoted() : ReadPlain(), line);
            }

            FinishLine(item.Section is null ? "value" : "heading");
            return true;
        }

        item = default;
        return false;
    }

    private ConfFormatException Error(string expected, string what) => new(_line, _position - _lineStart + 1, expected, what);

    private string ReadSection()
    {
        var start = ++_position;
        while (Current != ']')
        {
            if (IsLineEnd)
            {
                throw Error("]", "the section header has no closing ]");
            }

            _position++;
        }

        var name = isForCeph ? _text[start.._position] : _text[start.._position].Trim();
        _position++;
        return name.Length > 0 ? name : throw Error("", "a section has no name");
    }

    private string ReadKey()
    {
        var key = new StringBuilder();
        while (Current != '=')
        {
            if (IsLineEnd || IsComment)
            {
                throw Error("=", $"{Quote(key.ToString().Trim())} is neither a [section] nor an option = value");
            }

            if (!TryJoinLines())
            {
                key.Append(Current);
                _position++;
            }
        }

        var name = key.ToString().Trim();
        if (name.Length == 0)
        {
            throw Error("", "the option name before = is missing");
        }

        _position++;
        return name;
    }

    private string ReadPlain()
    {
        var value = new StringBuilder();
        while (!IsLineEnd && !IsComment)
        {
            Take(value);
        }

        return value.ToString().TrimEnd(' ', '\t');
    }

    private string ReadQuoted()
    {
        var quote = Current;
        _position++;
        var value = new StringBuilder();
        ConfFormatException? unclosed = null; // A quoted value may span lines. If it is never closed, the error refers to its first line.
        while (Current != quote)
        {
            if (IsLineEnd)
            {
                unclosed ??= Error(quote.ToString(), $"the value has no closing {quote}");
            }

            if (AtEnd)
            {
                throw unclosed!;
            }

            if (IsComment && isForCeph)
            {
                throw Error("", $"put a backslash before the {Current} in the quoted value");
            }

            Take(value);
        }

        _position++;
        return value.ToString();
    }

    /// <summary>Appends one character of a value, handling escapes and line continuations.</summary>
    private void Take(StringBuilder value)
    {
        if (TryJoinLines())
        {
            return;
        }

        if (Current == '\\' && _position + 1 < _text.Length)
        {
            _position++;
        }

        value.Append(Current);
        if (_text[_position++] == '\n')
        {
            BeginLine();
        }
    }

    private bool TryJoinLines()
    {
        if (Current != '\\')
        {
            return false;
        }

        var next = _position + 1;
        if (next < _text.Length && _text[next] == '\r')
        {
            next++;
        }

        if (next < _text.Length && _text[next] != '\n')
        {
            return false;
        }

        _position = Math.Min(next + 1, _text.Length);
        BeginLine();
        return true;
    }

    private void SkipBlanks()
    {
        while (Current is ' ' or '\t' || TryJoinLines())
        {
            if (Current is ' ' or '\t')
            {
                _position++;
            }
        }
    }

    private void FinishLine(string what)
    {
        SkipBlanks();
        if (!IsLineEnd && !IsComment)
        {
            throw Error("", $"unexpected text after the {what}; put a # before a comment");
        }

        SkipLine();
    }

    private void SkipLine()
    {
        while (!AtEnd && Current != '\n')
        {
            _position++;
        }

        if (!AtEnd)
        {
            _position++;
            BeginLine();
        }
    }

    private void BeginLine()
    {
        _line++;
        _lineStart = _position;
    }
}
