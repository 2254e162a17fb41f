using System.Text;
using MgrPlatform.CephTool.Formats;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Replies;

/// <summary>
/// Prints replies byte for byte as Ceph's CLI does. The output goes to stdout or a file, and the status goes to stderr. JSON on
/// stdout is preceded by an empty line.
/// </summary>
/// <param name="file">
/// The output file, or null for <paramref name="stdout"/>. The caller opens it before sending a command, so that an unwritable
/// path fails first.
/// </param>
internal sealed class CephCliPrinter(ReplyFormat format, ReplyFile? file, Stream stdout, TextWriter stderr, bool isTerminal)
{
    // Smaller output is printed with one write. Larger output, such as that of 'pg dump', is not copied.
    private const int MaxCopySize = 1024 * 1024;

    /// <summary>For a command from stdin, Ceph's CLI prints an empty line after the output instead of one before JSON.</summary>
    public bool IsPiped { get; init; }

    /// <param name="name">
    /// The daemon's name, which is printed before its reply; null unless the command went to several daemons.
    /// </param>
    /// <returns>The exit code.</returns>
    public async Task<int> PrintAsync(CommandResult result, string? name, CancellationToken cancellationToken)
    {
        var note = "";
        ReadOnlyMemory<byte> output;
        try
        {
            output = result.IsSuccess ? format.Render(result.Output, out note) : result.Output;
        }
        catch (CommandLineException error) when (name is not null)
        {
            // The message states that the command has run, so the remaining daemons must still get it.
            stderr.WriteLine($"{name}: {error.Message}");
            return error.ExitCode;
        }

        if (file is not null)
        {
            file.Write(output, result.IsSuccess);
        }
        else
        {
            await WriteAsync(output, name, cancellationToken);
        }

        if (!result.IsSuccess)
        {
            stderr.WriteLine($"Error {ErrnoName.Of(result.Code)}: {result.Status}");
            return Math.Abs(result.Code) & 0xff;
        }

        foreach (var line in new[] { result.Status.Length > 0 && name is not null ? $"{name}: {result.Status}" : result.Status, note })
        {
            if (line.Length > 0)
            {
                stderr.WriteLine(line);
            }
        }

        return ExitCode.Success;
    }

    private async Task WriteAsync(ReadOnlyMemory<byte> output, string? name, CancellationToken cancellationToken)
    {
        using var text = new MemoryStream();
        if (format.HasEmptyLine && !IsPiped)
        {
            text.WriteByte((byte)'\n'); // Old Ceph releases printed the status on this line, and scripts still skip it.
        }

        if (name is not null)
        {
            output = output[..output.Span.TrimEnd(" \t\r\n"u8).Length];
        }

        if (!output.IsEmpty)
        {
            text.Write(Encoding.UTF8.GetBytes(name is null ? "" : $"{name}: "));
            if (output.Length > MaxCopySize)
            {
                await stdout.WriteAsync(text.ToArray(), cancellationToken);
                await stdout.WriteAsync(output, cancellationToken);
                text.SetLength(0);
            }
            else
            {
                text.Write(output.Span);
            }

            if (name is not null || IsPiped || (isTerminal && output.Span[^1] != '\n'))
            {
                text.WriteByte((byte)'\n');
            }
        }

        await stdout.WriteAsync(text.GetBuffer().AsMemory(0, (int)text.Length), cancellationToken);
    }
}
