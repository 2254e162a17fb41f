using MgrPlatform.Commands;

namespace MgrPlatform.Modules;

/// <summary>Cleans text that comes from a module before it reaches a terminal or a log.</summary>
internal static class ModuleText
{
    /// <summary>Turns line breaks and tabs into spaces, and replaces all other control characters.</summary>
    public static string OneLine(string text) => ControlCharacters.Replace(text.ReplaceLineEndings(" ").Replace('\t', ' '));
}
