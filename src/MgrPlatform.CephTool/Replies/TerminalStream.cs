using System.Text;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Replies;

/// <summary>
/// Replaces control characters in what is written to a terminal. Colors, bold and underline pass, because Ceph's <c>fs status</c> and
/// <c>osd status</c> use them. Each write must hold whole UTF-8 characters.
/// </summary>
public sealed partial class TerminalStream(Stream terminal) : Stream
{
    private const char Escape = '\e';
    private const string ResetStyle = "\e[0m";
    private const int ErrorBufferSize = 4096;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>A pipe or a file gets the bytes unchanged: they may be a binary map, or input for a program.</summary>
    public static Stream OpenStandardOutput() =>
        Console.IsOutputRedirected ? Console.OpenStandardOutput() : new TerminalStream(Console.OpenStandardOutput());

    public static TextWriter OpenStandardError() =>
        new StreamWriter(new TerminalStream(Console.OpenStandardError()), encoding: null, ErrorBufferSize) { AutoFlush = true };

    public static string Clean(string text)
    {
        if (!text.Contains(Escape, StringComparison.Ordinal))
        {
            return ControlCharacters.ReplaceKeepingLines(text);
        }

        var clean = new StringBuilder(text.Length);
        var position = 0;
        var lastStyle = ResetStyle;
        foreach (Match style in Style().Matches(text))
        {
            clean.Append(ControlCharacters.ReplaceKeepingLines(text[position..style.Index])).Append(style.Value);
            position = style.Index + style.Length;
            lastStyle = style.Value;
        }

        clean.Append(ControlCharacters.ReplaceKeepingLines(text[position..]));
        return lastStyle == ResetStyle ? clean.ToString() : clean.Append(ResetStyle).ToString();
    }

    public override void Write(ReadOnlySpan<byte> buffer) => terminal.Write(Encoding.UTF8.GetBytes(Clean(Encoding.UTF8.GetString(buffer))));

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush() => terminal.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            terminal.Dispose();
        }

        base.Dispose(disposing);
    }

    // The color and style sequences that Ceph's mgr_util emits.
    [GeneratedRegex(@"\e\[(?:[014]|(?:[01];)?3[0-7])m")]
    private static partial Regex Style();
}
