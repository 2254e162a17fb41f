using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Basics;

/// <summary>Cleans text that comes from a module before it reaches a terminal or a log.</summary>
internal static class ModuleText
{
    /// <summary>Turns line breaks and tabs into spaces, and replaces all other control characters.</summary>
    public static string OneLine(string text) => ControlCharacters.Replace(text.ReplaceLineEndings(" ").Replace('\t', ' '));

    /// <summary>One line of at most this many characters.</summary>
    public static string Cut(string text, int length)
    {
        if (text.Length <= length)
        {
            return OneLine(text);
        }

        var kept = char.IsHighSurrogate(text[length - 4]) ? length - 4 : length - 3;
        return OneLine(text[..kept]) + "...";
    }

    /// <summary>A stranger's text, fit for a terminal.</summary>
    internal static string Printable(string text) => ControlCharacters.Replace(text[..Math.Min(text.Length, 200)]);
}
