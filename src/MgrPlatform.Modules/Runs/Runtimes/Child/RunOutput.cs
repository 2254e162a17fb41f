using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Runs.Logs;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>Splits a run's stdout or stderr into lines. Long lines are truncated, and the log drops excessive output.</summary>
internal sealed partial class RunOutput(Action<string> write)
{
    private const int MaxLineLength = ModuleLog.LineLength * 2;

    private readonly ArrayBufferWriter<byte> _line = new();
    private ImmutableList<string> _last = [];

    /// <summary>The last lines of output, to append to a failure reason; empty when there was no output.</summary>
    public string LastOutput => _last is { IsEmpty: false } last ? $": {string.Join(" | ", last)}" : "";

    /// <summary>The runtime has printed that it is exiting for lack of memory. A native stack trace may have followed that line.</summary>
    public bool HasReportedFullHeap { get; private set; }

    public async Task PumpAsync(Stream stream)
    {
        var buffer = new byte[16 * 1024];
        try
        {
            while (await stream.ReadAsync(buffer) is > 0 and var count)
            {
                Take(buffer.AsSpan(0, count));
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // Closed forcibly, because a grandchild kept it open.
        }

        Take(_line.WrittenCount > 0 ? "\n"u8 : []);
    }

    /// <summary>For one thread at a time.</summary>
    public void Take(ReadOnlySpan<byte> bytes)
    {
        foreach (var part in bytes.Split((byte)'\n'))
        {
            _line.Write(bytes[part][..Math.Min(MaxLineLength - _line.WrittenCount, bytes[part].Length)]);
            if (part.End.Value < bytes.Length)
            {
                var text = Encoding.UTF8.GetString(_line.WrittenSpan);
                _line.ResetWrittenCount();
                HasReportedFullHeap |= FullHeap().IsMatch(text);
                write(text);

                // .NET prints the reason for a crash first, such as a missing ICU library. Its stack trace would displace that line.
                var isSkipped = string.IsNullOrWhiteSpace(text) || text.StartsWith("   at ", StringComparison.Ordinal);
                _last = isSkipped ? _last : [.. _last.TakeLast(2), text[..Math.Min(text.Length, 300)]];
            }
        }
    }

    // The messages of Node.js, of .NET and of Jint.
    [GeneratedRegex("""
        ^( FATAL\ ERROR:.*\ out\ of\ memory
         | Out\ of\ memory\.$ | Unhandled\ exception\.\ System\.OutOfMemoryException
         | it\ took\ more\ than\ \d+\ MiB\ of\ memory )
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex FullHeap();
}
