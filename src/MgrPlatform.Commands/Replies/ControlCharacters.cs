using System.Buffers;

namespace MgrPlatform.Commands;

/// <summary>
/// Makes text from a module or a remote peer safe to show. A control character can move a terminal's cursor, and a line break can forge
/// a log entry.
/// </summary>
public static class ControlCharacters
{
    private const char Replacement = '?';

    private static readonly SearchValues<char> All = SearchValues.Create([.. Controls()]);
    private static readonly SearchValues<char> AllButLayout = SearchValues.Create([.. Controls().Except("\n\t")]);

    /// <summary>For text that must stay on one line: replaces every control character.</summary>
    public static string Replace(string text) => Replace(text, All);

    /// <summary>For text of several lines: keeps line feeds and tabs.</summary>
    public static string ReplaceKeepingLines(string text) => Replace(text.Replace("\r\n", "\n", StringComparison.Ordinal), AllButLayout);

    /// <summary>For a log entry: also indents continuation lines, so that none looks like an entry of its own.</summary>
    public static string ReplaceForLog(string text) => ReplaceKeepingLines(text).Replace("\n", "\n    ", StringComparison.Ordinal);

    private static string Replace(string text, SearchValues<char> unwanted) => text.AsSpan().ContainsAny(unwanted)
        ? string.Create(text.Length, (text, unwanted), static (clean, state) =>
            state.text.AsSpan().ReplaceAny(clean, state.unwanted, Replacement))
        : text;

    // Some log viewers also break a line at Unicode's line and paragraph separators.
    private static IEnumerable<char> Controls() =>
        Enumerable.Range(0, 0xa0).Select(static code => (char)code).Where(char.IsControl).Concat("\u2028\u2029");
}
