namespace MgrPlatform.Configuration.CommandLines;

/// <summary>
/// A command line in the style of Ceph's programs: flags, options and command words in any order. The CLI, the daemons, <c>CEPH_ARGS</c>
/// and <c>injectargs</c> all use it. Parsing never throws; an invalid argument has a <see cref="CommandLineArgument.Problem"/>.
/// </summary>
/// <param name="Arguments">The flags and options, in the order in which they were typed.</param>
/// <param name="Words">The remaining arguments, which form the command.</param>
public sealed record CephCommandLine(IReadOnlyList<CommandLineArgument> Arguments, IReadOnlyList<string> Words)
{
    public const string Variable = "CEPH_ARGS";

    /// <summary>Parses the command line of a program that takes a command. An unknown <c>--NAME</c> is a word of that command.</summary>
    public static CephCommandLine ParseWithCommand(IReadOnlyList<string> args, IReadOnlyList<CommandLineFlag> flags) =>
        new CommandLineReader(args, flags, hasCommand: true).Read();

    /// <summary>Parses a line that has no command. Any <c>--NAME</c> is an option, because later Ceph releases add options.</summary>
    public static CephCommandLine Parse(IReadOnlyList<string> args, IReadOnlyList<CommandLineFlag> flags) =>
        new CommandLineReader(args, flags, hasCommand: false).Read();

    /// <summary>Parses the value of <c>CEPH_ARGS</c>. As in Ceph, it is split at white space and has no quoting.</summary>
    public static CephCommandLine ParseVariable(string? text, IReadOnlyList<CommandLineFlag> flags) => Parse(Split(text), flags);

    /// <summary>The options in <c>CEPH_ARGS</c> by name. Invalid values are included, so that the caller can report them.</summary>
    public static Dictionary<string, string> OptionsOfVariable(string? text)
    {
        var options = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var argument in ParseVariable(text, CommandLineFlag.Common).Arguments)
        {
            if (argument.Kind == ArgumentKind.Option)
            {
                options[argument.Name] = argument.Value;
            }
        }

        return options;
    }

    /// <summary>Parses the arguments of <c>injectargs</c>.</summary>
    /// <param name="areDashesOptional">Also accept <c>debug_ms=1</c>.</param>
    public static CephCommandLine ParseInjected(IEnumerable<string> arguments, bool areDashesOptional = false)
    {
        var words = arguments.SelectMany(Split).Where(static word => word != "--");
        return Parse([.. words.Select(word => areDashesOptional && IsBareOption(word) ? $"--{word}" : word)], []);
    }

    /// <summary>As in Ceph, <c>-c NAME.conf</c> selects the cluster NAME. The same path in <c>CEPH_CONF</c> does not.</summary>
    /// <returns>Null if the path does not name a cluster.</returns>
    public static string? ClusterOf(string? conf) =>
        Path.GetExtension(conf) == ".conf" && conf.AsSpan().IndexOfAny('$', ',') < 0 ? Path.GetFileNameWithoutExtension(conf) : null;

    /// <summary>The valid arguments of one kind by name. If a name is repeated, the last value applies.</summary>
    public Dictionary<string, string> Values(ArgumentKind kind)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var argument in Arguments)
        {
            if (argument.Kind == kind && argument.Problem is null)
            {
                values[argument.Name] = argument.Value;
            }
        }

        return values;
    }

    private static string[] Split(string? text) => text?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) ?? [];

    // Without an underscore, a word such as "host" is more likely to be a value.
    private static bool IsBareOption(string word)
    {
        var name = OptionName.Normalize(word.Split('=')[0]);
        return name.Contains('_', StringComparison.Ordinal) && OptionSchema.FindInAnyRelease(name) is not null;
    }
}
