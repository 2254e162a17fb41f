using System.Collections.Immutable;

namespace MgrPlatform.Commands;

/// <summary>The arguments of a command for which its signature is not the whole truth.</summary>
public sealed record ArgumentExceptions
{
    public static ArgumentExceptions None { get; } = new();

    /// <summary>The command does more or erases something without them, so null or an empty list must not mean absent.</summary>
    public ImmutableArray<string> NotNull { get; private init; } = [];

    /// <summary>Those of <see cref="NotNull"/> for which the target also reads empty text as absent.</summary>
    public ImmutableArray<string> NotEmpty { get; private init; } = [];

    /// <summary>Required lists that replace a stored one, so that an empty list would erase it.</summary>
    public ImmutableArray<string> Replaces { get; private init; } = [];

    /// <summary>The command's input can replace them all.</summary>
    public ImmutableArray<string> Input { get; private init; } = [];

    /// <summary>The target accepts more texts than the signature does.</summary>
    public ImmutableArray<string> Unchecked { get; private init; } = [];

    /// <summary>Required, but a module without strict arguments may leave them out or use another name, and expects success.</summary>
    public ImmutableArray<string> Omitted { get; private init; } = [];

    internal static ArgumentExceptions Parse(string cell) => cell.Split(' ').Aggregate(None, static (all, text) => text.Split('=') switch
    {
        ["-"] => all,
        ["not-null", var names] => all with { NotNull = [.. names.Split('|')] },
        ["not-empty", var names] => all with { NotEmpty = [.. names.Split('|')] },
        ["replaces", var names] => all with { Replaces = [.. names.Split('|')] },
        ["input", var names] => all with { Input = [.. names.Split('|')] },
        ["unchecked", var names] => all with { Unchecked = [.. names.Split('|')] },
        ["omitted", var names] => all with { Omitted = [.. names.Split('|')] },
        _ => throw new FormatException($"Tables/ceph.tsv: '{text}' is not an exception"),
    });
}
