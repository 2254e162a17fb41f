using System.Text;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Words;

/// <summary>Commands on stdin, one per line: <c>echo 'osd stat' | ceph</c>. Each runs as soon as its line has been read.</summary>
internal sealed class PipedCommands
{
    private const int MaxLineLength = 1 << 20;

    private readonly TextReader _input;
    private readonly string _first;

    private PipedCommands(TextReader input, string first) => (_input, _first) = (input, first);

    /// <summary>Waits for the first command.</summary>
    /// <returns>Null if the input has no command.</returns>
    /// <exception cref="CommandLineException">The line is too long.</exception>
    public static async Task<PipedCommands?> OpenAsync(TextReader input, CancellationToken cancellationToken) =>
        await NextAsync(input, cancellationToken) is { } first ? new PipedCommands(input, first) : null;

    /// <summary>As in Ceph's CLI, a failed command does not stop the others and does not change the exit code.</summary>
    /// <param name="arguments">The command line, which applies to every command.</param>
    /// <exception cref="CommandLineException">A line is too long.</exception>
    public async Task<int> RunAsync(
        CephArguments arguments, Func<CephArguments, Task<int>> runAsync, TextWriter stderr, CancellationToken cancellationToken)
    {
        for (var line = _first; line is not null; line = await NextAsync(_input, cancellationToken))
        {
            try
            {
                await runAsync(arguments.ForPipedLine(ShellWords.Split(line, ShellDialect.Piped)));
            }
            catch (Exception error) when (error is CommandLineException or CommandException)
            {
                stderr.WriteLine($"mgrp: {error.Message}");
            }
        }

        return ExitCode.Success;
    }

    // A read from stdin cannot be cancelled, so it runs on another thread.
    private static Task<string?> NextAsync(TextReader input, CancellationToken cancellationToken) =>
        Task.Run(() => Next(input), cancellationToken).WaitAsync(cancellationToken);

    private static string? Next(TextReader input)
    {
        while (ReadLine(input) is { } line)
        {
            if (line is not ("" or ['#', ..]))
            {
                return line is "q" or "quit" or "exit" ? null : line;
            }
        }

        return null;
    }

    private static string? ReadLine(TextReader input)
    {
        var line = new StringBuilder();
        int letter;
        while ((letter = input.Read()) is not (-1 or '\n'))
        {
            if (line.Append((char)letter).Length > MaxLineLength)
            {
                throw new CommandLineException("ceph: a piped command is longer than 1 MiB; pass data with -i", ExitCode.Failure);
            }
        }

        return letter == -1 && line.Length == 0 ? null : line.ToString().Trim();
    }
}
