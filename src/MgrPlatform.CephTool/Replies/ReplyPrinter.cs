using MgrPlatform.CephTool.Formats;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Replies;

/// <summary>Prints a reply in the requested format. The output goes to stdout or a file, and the status goes to stderr.</summary>
/// <param name="file">Null for stdout.</param>
internal sealed class ReplyPrinter(ReplyFormat format, CephArguments arguments, ReplyFile? file)
{
    /// <returns>The exit code: the command's errno, as in Ceph's CLI.</returns>
    public async Task<int> PrintAsync(CommandResult result, CancellationToken cancellationToken)
    {
        if (!result.IsSuccess)
        {
            // A host reports an interrupted command as ECANCELED, which is also the exit code for findings.
            cancellationToken.ThrowIfCancellationRequested();
            await WriteAsync(result.Output, isSuccess: false, cancellationToken);
            Console.Error.WriteLine($"Error {ErrnoName.Of(result.Code)}: {result.Status}");
            return Math.Abs(result.Code) & 0xff; // An exit code has 8 bits, which is enough for every errno.
        }

        await WriteAsync(format.Render(result.Output, out var note), isSuccess: true, cancellationToken);
        foreach (var line in new[] { result.Status, note }.Where(static line => line.Length > 0))
        {
            Console.Error.WriteLine(line);
        }

        return ExitCode.Success;
    }

    private async Task WriteAsync(ReadOnlyMemory<byte> output, bool isSuccess, CancellationToken cancellationToken)
    {
        if (file is not null)
        {
            file.Write(output, isSuccess);
        }
        else if (!output.IsEmpty)
        {
            await using var stdout = TerminalStream.OpenStandardOutput();
            await stdout.WriteAsync(output, cancellationToken);
            if (output.Span[^1] != '\n' && (arguments.IsPiped || !Console.IsOutputRedirected))
            {
                await stdout.WriteAsync("\n"u8.ToArray(), cancellationToken); // Keep the next prompt or reply on its own line.
            }
        }
    }
}
