using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.CephTool.Formats;
using MgrPlatform.Commands;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool.Words;

/// <summary>The parsed command line of <c>mgrp ceph</c>, including <c>CEPH_ARGS</c>.</summary>
public sealed record CephArguments
{
    internal static readonly CommandLineFlag[] Flags =
    [
        .. CommandLineFlag.Common,
        new("help", "-h"),
        new("version", "-v"),
        new("status", "-s"),
        new("verbose"),
        new("concise"),
        new("watch", "-w"),
        new("watch-debug"),
        new("watch-info"),
        new("watch-sec"),
        new("watch-warn"),
        new("watch-error"),
        CommandLineFlag.WithValue("watch-channel", "-W"),
        CommandLineFlag.WithValue("id", "--user"),
        CommandLineFlag.WithValue("connect-timeout"),
        CommandLineFlag.WithValue("format", "-f"),
        CommandLineFlag.WithValue("in-file", "-i"),
        CommandLineFlag.WithValue("out-file", "-o"),
        CommandLineFlag.WithValue("period", "-p"),
        CommandLineFlag.WithValue("admin-daemon"),
        CommandLineFlag.WithValue("admin-socket") with { IsOnlyBeforeCommand = true },
        CommandLineFlag.WithValue("dir") with { IsOnlyBeforeCommand = true },
    ];

    /// <summary>The long forms, with their dashes.</summary>
    public static IEnumerable<string> FlagNames => Flags.Select(static flag => $"--{flag.Name}");

    public ImmutableArray<string> Words { get; init; } = [];

    /// <summary>The dev cluster's directory. <c>mgrp ceph</c> recognises it only before the command.</summary>
    public string? Directory { get; private init; }

    /// <summary>The admin socket that receives the command instead of the cluster.</summary>
    public string? AdminSocket { get; init; }

    /// <summary>The options that select the cluster and the client identity.</summary>
    public ConnectionArguments Connection { get; init; } = new();

    /// <summary>The level and channel of the cluster log to follow; null unless a watch option was given.</summary>
    public WatchArguments? Watch { get; private init; }

    /// <summary>The value of <c>-f</c> as it was typed.</summary>
    public string? Format
    {
        get;
        private init => (field, ParsedFormat) = (value, new Lazy<ReplyFormat>(() => ReplyFormat.Parse(value)));
    }

    /// <summary>It is parsed once for all copies of these arguments, because a template can come from a pipe.</summary>
    /// <exception cref="CommandLineException">No such format, or the template cannot be read or parsed.</exception>
    public ReplyFormat ReplyFormat => ParsedFormat?.Value ?? ReplyFormat.Default;

    public string? InputFile { get; private init; }

    public string? OutputFile { get; private init; }

    public bool Help { get; private init; }

    public bool Version { get; private init; }

    public bool Verbose { get; private init; }

    /// <summary>How often a polling command is repeated; zero means once.</summary>
    public TimeSpan Period { get; private init; } = TimeSpan.FromSeconds(1);

    /// <summary>Whether the reply is a verdict on a change, which the user may then make with another program.</summary>
    public bool AsksForVerdict { get => field || (Words is ["preview", ..] && !Help); init; }

    /// <summary>Whether the command was read from stdin.</summary>
    public bool IsPiped { get; private init; }

    /// <summary>Whether the command was typed at the prompt of a dev cluster, whose process outlives it.</summary>
    internal bool IsAtPrompt { get; init; }

    /// <summary>The input for <c>-i -</c>, if the prompt has read it.</summary>
    internal byte[]? TypedInput { get; init; }

    internal TrailingOptions Trailing { get; private init; } = TrailingOptions.None;

    private Lazy<ReplyFormat>? ParsedFormat { get; init; }

    private IReadOnlyList<CommandLineArgument> Given { get; init; } = [];

    /// <summary>Returns one value for each occurrence of a flag on the command line.</summary>
    public IEnumerable<string> ValuesOf(string flag) =>
        Given.Where(given => given.Kind == ArgumentKind.Flag && given.Name == flag).Select(static given => given.Value);

    /// <summary>The options with which another command reaches the same cluster. A key is left out.</summary>
    public IEnumerable<string> ClusterOptions()
    {
        (string Name, string? Value)[] options =
        [
            ("dir", Directory),
            ("conf", Connection.Conf),
            ("cluster", Connection.Cluster),
            ("name", Connection.Name),
            ("mon-host", Connection.Overrides.GetValueOrDefault("mon_host")),
            ("keyring", Connection.Overrides.GetValueOrDefault("keyring")),
        ];
        return options.Where(static option => option.Value is not null)
            .SelectMany(static option => new[] { $"--{option.Name}", option.Value! });
    }

    public CommandBinding Bind(CommandTable commands) => ArgumentBinder.Bind(commands, Trailing.Restore(commands, Words));

    /// <summary>A person at a terminal gets a summary from <c>module info</c>. Its default output is JSON, which scripts rely on.</summary>
    public CephArguments WithFormatFor(bool isTerminal) =>
        isTerminal && Format is null && OutputFile is null && Words is ["module", "info", ..] ? this with { Format = "plain" } : this;

    /// <param name="variable">The value of <c>CEPH_ARGS</c>, which <paramref name="args"/> override.</param>
    /// <param name="more">The flags of another subcommand.</param>
    /// <exception cref="CommandLineException">An option before the command is unknown, or a value is missing or invalid.</exception>
    public static CephArguments Parse(IReadOnlyList<string> args, string? variable = null, CommandLineFlag[]? more = null)
    {
        var parsed = new CephArguments();
        if (!string.IsNullOrEmpty(variable))
        {
            parsed = parsed.With(CephCommandLine.ParseVariable(variable, Flags) with { Words = [] }, $"{CephCommandLine.Variable}: ");
            parsed = parsed with { Connection = parsed.Connection.AsInherited() };
        }

        var line = ParseLine(args, more);
        return parsed.With(line, "") with { Given = [.. line.Arguments] };
    }

    /// <summary>The arguments for one command that was read from stdin. It uses the connection that is already open.</summary>
    /// <exception cref="CommandLineException">The line is invalid, or asks for another connection.</exception>
    internal CephArguments ForPipedLine(IReadOnlyList<string> words)
    {
        var piped = (this with { Connection = Connection.AsInherited(), IsPiped = true }).With(ParseLine(words), "");
        if (piped.Connection.NamesCluster || piped.AdminSocket != AdminSocket || piped.Directory != Directory)
        {
            throw new CommandLineException("ceph: a piped command cannot select the cluster or the client; do that on the command line");
        }

        return piped.Watch is null && piped.InputFile != "-" && !piped.Words.IsEmpty
            ? piped
            : throw new CommandLineException("ceph: each piped line must be a command, without -w or '-i -'");
    }

    /// <summary>
    /// Renames <c>--watch</c> after <c>module upgrade</c> to that command's <c>--watch-seconds</c>. Anywhere else it follows the
    /// cluster log, as in Ceph's CLI.
    /// </summary>
    private static List<string> RenameUpgradeWatch(IReadOnlyList<string> args)
    {
        List<string> renamed = [];
        var isUpgrade = false;
        foreach (var arg in args)
        {
            isUpgrade |= arg == "upgrade" && renamed is [.., "module"];
            renamed.Add(isUpgrade && arg.Split('=')[0] == "--watch" ? arg.Insert("--watch".Length, "-seconds") : arg);
        }

        return renamed;
    }

    private static CephCommandLine ParseLine(IReadOnlyList<string> args, CommandLineFlag[]? more = null)
    {
        CommandLineFlag[] flags = [.. Flags, .. more ?? []];
        var line = CephCommandLine.ParseWithCommand(RenameUpgradeWatch(args), flags);
        if (line.Words is [['-', < '0' or > '9', ..] unknown, ..] && !args.TakeWhile(arg => arg != unknown).Contains("--"))
        {
            var advice = NearestCommand.Among(flags.Select(static flag => $"--{flag.Name}"), unknown) is { } nearest
                ? $"did you mean {nearest}?"
                : "put a command's options after the command, or see 'mgrp ceph --help'";
            throw new CommandLineException($"ceph: unknown option {unknown}; {advice}");
        }

        return line;
    }

    private static TimeSpan ParsePeriod(string value) =>
        double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var seconds) && seconds is >= 0 and <= 86400
            ? TimeSpan.FromSeconds(seconds)
            : throw new CommandLineException($"ceph: --period takes seconds, 0 to 86400, not '{value}'");

    private CephArguments With(CephCommandLine line, string source)
    {
        var parsed = this with { Words = [.. line.Words] };
        foreach (var argument in line.Arguments)
        {
            if (argument.Kind == ArgumentKind.Flag)
            {
                parsed = argument.Problem is null
                    ? parsed.WithFlag(argument.Name, argument.Value)
                    : throw new CommandLineException($"ceph: {source}{argument.Problem}; see 'mgrp ceph --help'");
            }
            else
            {
                parsed = parsed.WithOption(argument, line.Words.Count, source);
            }
        }

        return parsed;
    }

    private CephArguments WithOption(CommandLineArgument option, int wordCount, string source)
    {
        var isTrailing = option.Position > 0 && wordCount > 0;
        var problem = ConnectionArguments.FindProblem(option, isTrailing);
        if (problem is not null && !(isTrailing && TrailingOptions.IsOrdinaryWord(option.Name)))
        {
            throw TrailingOptions.Invalid(source + problem);
        }

        // These select the cluster and the key, so they are never passed to a command.
        var isForClient = option.Name is "key" or "keyring" or "mon_host" && problem is null;
        return this with
        {
            Connection = problem is null ? Connection.WithOption(option, isTrailing) : Connection,
            Trailing = isTrailing && !isForClient ? Trailing.Add(option with { Problem = problem }, wordCount) : Trailing,
        };
    }

    private CephArguments WithFlag(string flag, string value) => flag switch
    {
        "help" => this with { Help = true },
        "version" => this with { Version = true },
        "verbose" or "concise" => this with { Verbose = flag == "verbose" },
        "status" => this with { Words = Words.Insert(0, "status") },
        "format" => this with { Format = value },
        "in-file" => this with { InputFile = value },
        "out-file" => this with { OutputFile = value },
        "period" => this with { Period = ParsePeriod(value) },
        "dir" => this with { Directory = value },
        "admin-socket" or "admin-daemon" => this with { AdminSocket = value },
        "watch-channel" => this with { Watch = (Watch ?? new WatchArguments()) with { Channel = value } },
        "watch" or "watch-debug" or "watch-info" or "watch-sec" or "watch-warn" or "watch-error" =>
            this with { Watch = (Watch ?? new WatchArguments()).With($"--{flag}") },
        _ => this with { Connection = Connection.WithFlag(flag, value) },
    };
}
