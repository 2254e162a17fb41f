using System.Globalization;
using Spectre.Console;

namespace MgrPlatform.Cli.Dev;

/// <summary>The text, cursor and history of the prompt, with readline's usual keys. It performs no I/O.</summary>
/// <remarks>The libraries PrettyPrompt and RadLine cannot print log lines above a line that is being edited.</remarks>
internal sealed class LineEditor
{
    private const int MaxHistory = 1000;

    private readonly List<string> _history = [];
    private int _recalled;
    private string _draft = "";

    /// <summary>The text to the left of the cursor.</summary>
    public string Before { get; private set; } = "";

    public string After { get; private set; } = "";

    public string Text => Before + After;

    private int PreviousCharacter => StringInfo.ParseCombiningCharacters(Before).LastOrDefault();

    private int NextCharacter => Before.Length + StringInfo.GetNextTextElementLength(After);

    private int PreviousWord => Before.TrimEnd(' ').LastIndexOf(' ') + 1;

    private int NextWord => Text.IndexOf(' ', Text.Length - After.TrimStart(' ').Length) is >= 0 and var end ? end : Text.Length;

    public void Press(ConsoleKeyInfo key)
    {
        const ConsoleModifiers Control = ConsoleModifiers.Control;
        const ConsoleModifiers Alt = ConsoleModifiers.Alt;
        (Before, After) = (key.Modifiers, key.Key) switch
        {
            (Control or Alt, ConsoleKey.LeftArrow) or (Alt, ConsoleKey.B) => SplitAt(PreviousWord),
            (Control or Alt, ConsoleKey.RightArrow) or (Alt, ConsoleKey.F) => SplitAt(NextWord),
            (_, ConsoleKey.LeftArrow) or (Control, ConsoleKey.B) => SplitAt(PreviousCharacter),
            (_, ConsoleKey.RightArrow) or (Control, ConsoleKey.F) => SplitAt(NextCharacter),
            (_, ConsoleKey.Home) or (Control, ConsoleKey.A) => ("", Text),
            (_, ConsoleKey.End) or (Control, ConsoleKey.E) => (Text, ""),
            (_, ConsoleKey.UpArrow) or (Control, ConsoleKey.P) => (Recall(-1), ""),
            (_, ConsoleKey.DownArrow) or (Control, ConsoleKey.N) => (Recall(1), ""),
            (Alt, ConsoleKey.Backspace) or (Control, ConsoleKey.W) => (Before[..PreviousWord], After),
            (_, ConsoleKey.Backspace) => (Before[..PreviousCharacter], After),
            (_, ConsoleKey.Delete) or (Control, ConsoleKey.D) => (Before, Text[NextCharacter..]),
            (Control, ConsoleKey.U) => ("", After),
            (Control, ConsoleKey.K) => (Before, ""),
            (_, ConsoleKey.Tab) => (Before + '\t', After),
            _ when char.IsControl(key.KeyChar) || key.Modifiers.HasFlag(Alt) => (Before, After),
            _ => (Before + key.KeyChar, After),
        };
    }

    /// <summary>Extends the word before the cursor as far as the candidates agree. Returns whether it added anything.</summary>
    /// <param name="candidates">Distinct words that start with <paramref name="word"/>.</param>
    public bool Complete(string word, IReadOnlyList<string> candidates)
    {
        var completed = candidates switch
        {
            [] => word,
            [var only] => only + " ",
            _ => candidates.Aggregate(static (common, next) => common[..common.AsSpan().CommonPrefixLength(next)]),
        };
        Before += completed[word.Length..];
        return completed != word;
    }

    /// <summary>Returns the line, adds it to the history, and starts an empty one.</summary>
    public string Submit()
    {
        var line = Text;
        if (!string.IsNullOrWhiteSpace(line) && line != _history.LastOrDefault())
        {
            _history.Add(line);
        }

        if (_history.Count > MaxHistory)
        {
            _history.RemoveAt(0);
        }

        Clear();
        return line;
    }

    public void Clear()
    {
        _recalled = _history.Count;
        Before = After = "";
    }

    /// <summary>The text around the cursor that fits in one row. A longer line scrolls sideways.</summary>
    public (string Before, string After) View(int columns)
    {
        var before = Before[Math.Max(0, Before.Length - columns)..].Replace('\t', ' ');
        while (before.GetCellWidth() > columns)
        {
            before = before[StringInfo.GetNextTextElementLength(before)..];
        }

        var after = After[..Math.Min(After.Length, columns)].Replace('\t', ' ');
        while ((before + after).GetCellWidth() > columns)
        {
            after = after[..StringInfo.ParseCombiningCharacters(after)[^1]];
        }

        return (before, after);
    }

    private (string Before, string After) SplitAt(int cursor) => (Text[..cursor], Text[cursor..]);

    private string Recall(int step)
    {
        if (_recalled == _history.Count)
        {
            _draft = Text;
        }

        _recalled = Math.Clamp(_recalled + step, 0, _history.Count);
        return _recalled == _history.Count ? _draft : _history[_recalled];
    }
}
