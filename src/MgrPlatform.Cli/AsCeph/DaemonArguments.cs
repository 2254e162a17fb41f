using MgrPlatform.Cli.Daemons;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>The flags and options of <c>ceph-mgr</c> or <c>ceph-mon</c>.</summary>
internal sealed class DaemonArguments
{
    private static readonly CommandLineFlag[] Flags =
    [
        .. CommandLineFlag.Common,
        new("debug", "-d"),
        new("foreground", "-f"),
        new("help", "-h"),
        new("version", "-v"),
        new("mkfs"),
        new("show-config"),
        CommandLineFlag.WithValue("id", "-i"),
        CommandLineFlag.WithValue("show-config-value"),
        CommandLineFlag.WithValue("extract-monmap"),
        CommandLineFlag.WithValue("inject-monmap"),
        CommandLineFlag.ForOption("monmap", "-M"),
    ];

    private readonly CephCommandLine _line;
    private readonly Dictionary<string, string> _flags;

    /// <param name="variable">The value of <c>CEPH_ARGS</c>, which <paramref name="words"/> override.</param>
    /// <exception cref="CommandLineException">A word is not an option, or a value is missing or invalid.</exception>
    public DaemonArguments(IReadOnlyList<string> words, string? variable = null)
    {
        var inherited = CephCommandLine.ParseVariable(variable, Flags);
        var typed = CephCommandLine.Parse(words, Flags);
        if (typed.Words is [var word, ..])
        {
            throw Mistake($"'{word.Split('=')[0]}' is not an option");
        }

        RefuseInvalid(inherited, $"{CephCommandLine.Variable}: ");
        RefuseInvalid(typed, "");
        _line = typed with { Arguments = [.. inherited.Arguments, .. typed.Arguments] };
        _flags = _line.Values(ArgumentKind.Flag);
    }

    public bool IsForeground => Has("foreground") || Has("debug");

    /// <summary>The value of a flag such as <c>id</c>; null if it was not given.</summary>
    public string? this[string flag] => _flags.GetValueOrDefault(flag);

    public bool Has(string flag) => _flags.ContainsKey(flag);

    /// <exception cref="CommandLineException">The name given with <c>--name</c> is not that of a daemon of this type.</exception>
    /// <exception cref="ClientException">The configuration cannot be read.</exception>
    public CephConfiguration Load(EntityType type, Func<string, string?> environment)
    {
        var options = Values(ArgumentKind.Option);
        if (Has("debug"))
        {
            options["log_to_stderr"] = "true";
            options["log_file"] = "";
        }

        var source = new CephConfigurationSource
        {
            Name = FindName(type),
            Cluster = this["cluster"] ?? CephCommandLine.ClusterOf(this["conf"]) ?? CephConfigurationSource.DefaultCluster,
            Path = this["conf"],
            Overrides = options,
            Defaults = Values(ArgumentKind.Default),
            // CEPH_ARGS has already been merged into the command line.
            Environment = variable => variable == CephCommandLine.Variable ? null : environment(variable),
        };
        return Has("no-config-file") ? CephConfiguration.From(CephConfFile.Empty, source) : CephConfiguration.Load(source);
    }

    private static void RefuseInvalid(CephCommandLine line, string source)
    {
        if (line.Arguments.FirstOrDefault(static argument => argument.Problem is not null) is { } invalid)
        {
            throw Mistake(source + invalid.Problem);
        }
    }

    private static CommandLineException Mistake(string text) => new($"{text}; see --help", ExitCode.Failure);

    private Dictionary<string, string> Values(ArgumentKind kind)
    {
        var values = _line.Values(kind);
        if (values.GetValueOrDefault("keyring") is { Length: > 0 } keyring)
        {
            values["keyring"] = MgrCommand.Absolute(keyring);
        }

        return values;
    }

    private EntityName FindName(EntityType type)
    {
        var last = _line.Arguments.LastOrDefault(static argument => argument is { Kind: ArgumentKind.Flag, Name: "id" or "name" });
        if (last is not { Name: "name" })
        {
            return new EntityName(type, last?.Value ?? "admin");
        }

        return EntityName.TryParse(last.Value, out var name) && name.Type == type
            ? name
            : throw Mistake($"'{last.Value}' is not a daemon name such as {type.ToName()}.a");
    }
}
