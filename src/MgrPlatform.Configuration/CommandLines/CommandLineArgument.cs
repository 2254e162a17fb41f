namespace MgrPlatform.Configuration.CommandLines;

public enum ArgumentKind
{
    /// <summary>One of the program's own flags.</summary>
    Flag,

    /// <summary>A Ceph option: <c>--NAME VALUE</c>.</summary>
    Option,

    /// <summary>The default of a Ceph option: <c>--default-NAME VALUE</c>.</summary>
    Default,
}

/// <summary>A flag or an option that was found on a command line.</summary>
/// <param name="Name">A flag's <see cref="CommandLineFlag.Name"/>, or an option's name with underscores.</param>
/// <param name="Value">Empty for a flag that takes none.</param>
public sealed record CommandLineArgument(ArgumentKind Kind, string Name, string Value)
{
    /// <summary>The one or two words as they were typed.</summary>
    public IReadOnlyList<string> Typed { get; init; } = [];

    /// <summary>The number of command words that come before it.</summary>
    public int Position { get; init; }

    /// <summary>The error message if the value is missing or invalid.</summary>
    public string? Problem { get; init; }

    /// <summary>The error of <c>injectargs</c> for an argument that does not set an option. The daemon checks the value itself.</summary>
    public string? FindInjectionProblem() => Kind != ArgumentKind.Option ? $"failed to parse arguments: {Typed[0]}"
        : Problem is not null && Value.Length == 0 ? $"Option {Typed[0]} requires an argument."
        : null;
}
