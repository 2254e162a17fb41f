using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using MgrPlatform.CephTool.Replies;
using MgrPlatform.Linux;

namespace MgrPlatform.Cli.Dev;

/// <summary>Reads commands from standard input: with a prompt on a terminal, and as plain lines otherwise.</summary>
/// <param name="complete">Returns the candidates for the last of the words, which may be empty.</param>
internal sealed class PromptReader(
    DevTerminal terminal, TerminalKeys keys, Func<string[], CancellationToken, Task<IEnumerable<string>>> complete)
{
    public const string Exit = "exit";

    private const string Prompt = "> ";

    /// <summary>The shell sends no signal when it brings a running job to the foreground.</summary>
    private static readonly TimeSpan ForegroundPollInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan KeyPollInterval = TimeSpan.FromMilliseconds(30);

    /// <summary>An impatient user presses Ctrl-C several times for one command, and does not mean to stop the cluster.</summary>
    private static readonly TimeSpan RepeatedInterrupt = TimeSpan.FromSeconds(1);

    private readonly LineEditor _editor = new();
    private long _interruptedAt;

    /// <summary>Whether it reads single keys from a terminal.</summary>
    public bool IsEditing => terminal.IsInteractive && !Console.IsInputRedirected;

    /// <summary>Whether Ctrl-C has cleared the last line, or has abandoned its command.</summary>
    public bool WasInterrupted { get; private set; }

    /// <returns>False if Ctrl-C was pressed before the task completed. Other keys are kept for the next line.</returns>
    public async Task<bool> WaitUnlessInterruptedAsync(Task task, CancellationToken cancellationToken)
    {
        while (!keys.TakeInterrupt())
        {
            if (task.IsCompleted)
            {
                return true;
            }

            await task.WaitAsync(KeyPollInterval, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        NoteInterrupt();
        return false;
    }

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

    /// <summary>Reads the text for <c>-i -</c>. It may be a secret, so it stays out of the history.</summary>
    /// <returns>Null after Ctrl-C.</returns>
    public byte[]? ReadInput()
    {
        terminal.Print("Type the input. Ctrl-D sends it, and Ctrl-C cancels the command.");
        var text = new StringBuilder();
        var editor = new LineEditor();
        while (true)
        {
            var key = ShowAndRead("", editor);
            var isEnd = key is { Key: ConsoleKey.D, Modifiers: ConsoleModifiers.Control };
            if (!isEnd && key.Key != ConsoleKey.Enter && !TerminalKeys.IsInterrupt(key))
            {
                editor.Press(key);
                continue;
            }

            terminal.HideInput();
            terminal.Print(editor.Text);
            text.Append(editor.Submit());
            if (isEnd)
            {
                return Encoding.UTF8.GetBytes(text.ToString());
            }

            if (TerminalKeys.IsInterrupt(key))
            {
                NoteInterrupt();
                return null;
            }

            text.Append('\n');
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
        keys.Capture();
        var followsInterrupt = WasInterrupted;
        WasInterrupted = false;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            switch (ShowAndRead(Prompt, _editor))
            {
                case { Key: ConsoleKey.Enter }:
                    return Echo(_editor.Submit());
                case { Key: ConsoleKey.D, Modifiers: ConsoleModifiers.Control } when _editor.Text.Length == 0:
                    return Echo(Exit);
                case { Key: ConsoleKey.Tab } tab:
                    await CompleteOrKeepAsync(tab, cancellationToken);
                    break;
                case var key when TerminalKeys.IsInterrupt(key):
                    return Interrupt(isRepeated: followsInterrupt && Stopwatch.GetElapsedTime(_interruptedAt) < RepeatedInterrupt);
                case var key:
                    _editor.Press(key);
                    break;
            }
        }
    }

    private ConsoleKeyInfo ShowAndRead(string prompt, LineEditor editor)
    {
        var (before, after) = editor.View(Math.Max(1, TerminalSize.Columns - prompt.Length - 1));
        terminal.ShowInput(prompt + before, after);
        return keys.Read();
    }

    private string Interrupt(bool isRepeated)
    {
        if (_editor.Text.Length == 0 && !isRepeated)
        {
            return Echo(Exit);
        }

        Echo(_editor.Text.Length == 0 ? $"^C (type '{Exit}' to stop)" : $"{_editor.Text}^C");
        _editor.Clear();
        NoteInterrupt();
        return "";
    }

    private void NoteInterrupt()
    {
        WasInterrupted = true;
        _interruptedAt = Stopwatch.GetTimestamp();
    }

    private string Echo(string line)
    {
        terminal.HideInput();
        terminal.Print(Prompt + line);
        return line;
    }

    /// <summary>A tab in the middle of pasted text is a character, unless it can finish the word before it.</summary>
    private async Task CompleteOrKeepAsync(ConsoleKeyInfo tab, CancellationToken cancellationToken)
    {
        var isPasted = keys.HasMoreText();
        var words = TypedLine.WordsToComplete(_editor.Before);
        var word = words.LastOrDefault("");
        var candidates = words.Length == 0 || (isPasted && word.Length == 0) ? [] : await FindCandidatesAsync(words, cancellationToken);
        if (_editor.Complete(word, candidates))
        {
            return;
        }

        if (isPasted)
        {
            _editor.Press(tab);
        }
        else if (candidates.Count > 0)
        {
            terminal.Print(string.Join("  ", candidates));
        }
    }

    private async Task<List<string>> FindCandidatesAsync(string[] words, CancellationToken cancellationToken) =>
    [
        .. (await complete(words, cancellationToken))
            .Concat(words.Length == 1 ? [Exit] : [])
            .Where(candidate => candidate.StartsWith(words[^1], StringComparison.Ordinal) && !candidate.Any(char.IsControl))
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];
}
