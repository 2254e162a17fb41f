using System.Text.RegularExpressions;

namespace MgrPlatform.Commands.Caps;

/// <summary>A condition that an argument must meet for a command grant to apply.</summary>
public sealed class ArgumentConstraint
{
    private readonly Func<string, bool> _matches;

    private ArgumentConstraint(string text, Func<string, bool> matches)
    {
        Text = text;
        _matches = matches;
    }

    public string Text { get; }

    public static ArgumentConstraint Is(string value) => new("=" + value, text => text == value);

    public static ArgumentConstraint BeginsWith(string prefix) =>
        new("prefix " + prefix, text => text.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>
    /// The whole argument must match. As in Ceph, an invalid pattern matches nothing. Neither does one that cannot run in linear
    /// time. A pattern may match in Ceph's POSIX syntax or in that of .NET, on which keys of mgrp 0.8.0 and earlier can rely.
    /// </summary>
    /// <remarks>The pattern is compiled on first use, because that takes milliseconds and most patterns are never used.</remarks>
    public static ArgumentConstraint Fits(string pattern)
    {
        // .NET reads [^[:space:]] as a bracket that allows a space, followed by ']'.
        var dotnet = new Lazy<Regex?>(() => PosixPattern.HasClass(pattern) ? null : Compile(pattern));
        var posix = new Lazy<Regex?>(CompilePosix);
        return new ArgumentConstraint(
            "regex " + pattern, text => dotnet.Value?.IsMatch(text) == true || posix.Value?.IsMatch(text) == true);

        Regex? CompilePosix()
        {
            // In POSIX, [^\s] excludes only a backslash and an 's'. That reading would lift the restriction that the author meant.
            var isForDotNet = dotnet.Value is not null && PosixPattern.ExcludesByEscape(pattern);
            return !isForDotNet && PosixPattern.Translate(pattern) is { } translated ? Compile(translated) : null;
        }
    }

    public bool Holds(string argument) => _matches(argument);

    private static Regex? Compile(string pattern)
    {
        try
        {
            // Parsed alone first, because the group below would make a pattern such as "a)|(b" valid, outside the anchors.
            _ = new Regex(pattern, RegexOptions.CultureInvariant);
            return new Regex($@"\A(?:{pattern})\z", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
