using System.Runtime.InteropServices;
using MgrPlatform.CephTool.Replies;
using MgrPlatform.Linux;

namespace MgrPlatform.Cli.Dev;

/// <summary>Reads commands from standard input: with a prompt on a terminal, and as plain lines otherwise.</summary>
/// <param name="complete">Returns the candidates for the last of the words, which may be empty.</param>
internal sealed class PromptReader(DevTerminal terminal, Func<string[], CancellationToken, Task<IEnumerable<string>>> complete)
{
    public const string Exit = "exit";

    private const string Prompt = "> ";

    /// <summary>The shell sends no signal when it brings a running job to the foreground.</summary>
    private static readonly TimeSpan ForegroundPollInterval = TimeSpan.FromMilliseconds(250);

    private readonly LineEditor _editor = new();

    /// <summary>Blocks its thread, because a read from a terminal cannot be cancelled.</summary>
    /// <returns>Null at the end of the input.</returns>
    public async Task<string?> ReadLineAsync(CancellationToken cancellationToken)
    {
        if (Console.IsInputRedirected)
        {
            return await Console.In.ReadLineAsync(cancellationToken);
        }

        JobControl.FailBackgroundReads();
        while (true)
        {
            try
            {
                if (!JobControl.IsInBackground)
                {
                    return terminal.IsInteractive ? await EditAsync(cancellationToken) : await Console.In.ReadLineAsync(cancellationToken);
                }
            }
            catch (IOException)
            {
                // Ctrl-Z and 'bg' have moved the process to the background during the read.
                terminal.HideInput();
            }

            await WaitForForegroundAsync(cancellationToken);
        }
    }

    /// <summary>Handles <c>fg</c> and <c>bg</c> after Ctrl-Z, until the result is disposed.</summary>
    public IDisposable FollowJobControl() => PosixSignalRegistration.Create(PosixSignal.SIGCONT, signal =>
    {
        // By default, .NET configures the terminal again, which can suspend a background process.
        signal.Cancel = JobControl.IsInBackground;
        if (!signal.Cancel)
        {
            terminal.RedrawInput();
        }
    });

    private static async Task WaitForForegroundAsync(CancellationToken cancellationToken)
    {
        do
        {
            await Task.Delay(ForegroundPollInterval, cancellationToken);
        }
        while (JobControl.IsInBackground);

        JobControl.ReclaimTerminal();
    }

    private async Task<string> EditAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (before, after) = _editor.View(Math.Max(1, TerminalSize.Columns - Prompt.Length - 1));
            terminal.ShowInput(Prompt + before, after);
            switch (Console.ReadKey(intercept: true))
            {
                case { Key: ConsoleKey.Enter }:
                    return Echo(_editor.Submit());
                case { Key: ConsoleKey.D, Modifiers: ConsoleModifiers.Control } when _editor.Text.Length == 0:
                    return Echo(Exit);
                case { Key: ConsoleKey.Tab }:
                    await CompleteAsync(cancellationToken);
                    break;
                case var key:
                    _editor.Press(key);
                    break;
            }
        }
    }

    private string Echo(string line)
    {
        terminal.HideInput();
        terminal.Print(Prompt + line);
        return line;
    }

    private async Task CompleteAsync(CancellationToken cancellationToken)
    {
        if (TypedLine.WordsToComplete(_editor.Before) is not [.., var word] words)
        {
            return;
        }

        var candidates = (await complete(words, cancellationToken))
            .Concat(words.Length == 1 ? [Exit] : [])
            .Where(candidate => candidate.StartsWith(word, StringComparison.Ordinal) && !candidate.Any(char.IsControl))
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        if (!_editor.Complete(word, candidates) && candidates.Count > 0)
        {
            terminal.Print(string.Join("  ", candidates));
        }
    }
}
