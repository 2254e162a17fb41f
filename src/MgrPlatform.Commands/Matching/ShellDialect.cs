namespace MgrPlatform.Commands;

/// <summary>The small differences between the lines that <see cref="ShellWords"/> reads.</summary>
public enum ShellDialect
{
    /// <summary>As Ceph's CLI reads its standard input: in double quotes, a backslash escapes only a quote or a backslash.</summary>
    Piped,

    /// <summary>Typed by a person, or pasted from a page: any white space separates words, and a final backslash is an error.</summary>
    Typed,

    /// <summary>Skips a final comment, and fails where a shell would expand, redirect or start another command.</summary>
    Strict,
}
