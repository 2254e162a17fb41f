namespace MgrPlatform.Configuration.CommandLines;

/// <summary>An argument that a program defines itself, such as <c>--format</c>, or a short form of an option, such as <c>-m</c>.</summary>
/// <param name="Name">The long form, without its first two dashes.</param>
/// <param name="Aliases">The other forms, with their dashes.</param>
public sealed record CommandLineFlag(string Name, params string[] Aliases)
{
    public bool TakesValue { get; init; }

    /// <summary>The flag sets the Ceph option of the same name.</summary>
    public bool IsOption { get; init; }

    /// <summary>After the first word of a command, the flag is not recognized.</summary>
    public bool IsOnlyBeforeCommand { get; init; }

    /// <summary>The flags that all of Ceph's programs have.</summary>
    public static IReadOnlyList<CommandLineFlag> Common { get; } =
    [
        WithValue("conf", "-c"),
        WithValue("cluster"),
        WithValue("name", "-n"),
        new("no-config-file"),
        new("no-mon-config"),
        ForOption("mon-host", "-m", "--mon_host"),
        ForOption("keyring", "-k"),
        ForOption("keyfile", "-K"),
    ];

    public static CommandLineFlag WithValue(string name, params string[] aliases) => new(name, aliases) { TakesValue = true };

    public static CommandLineFlag ForOption(string name, params string[] aliases) => WithValue(name, aliases) with { IsOption = true };

    internal bool Matches(string spelling) =>
        (spelling.StartsWith("--", StringComparison.Ordinal) && spelling.AsSpan(2).SequenceEqual(Name))
        || Array.IndexOf(Aliases, spelling) >= 0;
}
