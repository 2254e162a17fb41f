using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>
/// The command line of <c>mgrp run</c> or its short form. It takes the options of <c>mgrp ceph</c>, and so uses its parser. After the
/// command, an option such as <c>--node</c> belongs to the command if that declares it, which is known only once the module is.
/// </summary>
internal sealed class RunArguments
{
    public static readonly CommandLineFlag[] Flags =
    [
        CommandLineFlag.WithValue("dir"),
        new("act"), CommandLineFlag.WithValue("module"), CommandLineFlag.WithValue("from"), CommandLineFlag.WithValue("record"),
        CommandLineFlag.WithValue("python"), CommandLineFlag.WithValue("node"), CommandLineFlag.WithValue("option"),
        new("debug"), CommandLineFlag.WithValue("debug-port"), CommandLineFlag.WithValue("keep-reply"), CommandLineFlag.WithValue("store"),
        new(TemporaryStore.Flag),
    ];

    private readonly string[] _args;
    private readonly CephArguments _leading; // With the flags only before the command.

    /// <param name="args">The arguments after <c>mgrp</c>.</param>
    public RunArguments(string[] args)
    {
        IsShortForm = args is not ["run", ..];
        _args = IsShortForm ? args : args[1..];
        _leading = Parse(mayFollow: static _ => false);

        // The shipped modules have no argument with the name of a flag.
        Provisional = HasLeadingModule ? _leading : Parse(mayFollow: static _ => true);
        CheckCombination(_leading);
    }

    public bool IsShortForm { get; }

    public string Program => IsShortForm ? "mgrp" : "mgrp run";

    /// <summary>The arguments as long as the command's declaration is not known.</summary>
    public CephArguments Provisional { get; }

    /// <summary>
    /// Whether the module's declarations are needed before it starts: to validate and mask its options, to avoid letting the wrong
    /// module act or wait for a debugger, to import its store first, or to tell whose an option is.
    /// </summary>
    public bool NeedsDeclarations => Provisional.Help || Has("option") || Has("store") || Has("act") || Has("debug")
        || (Has("module") && OptionsIn(_leading).Intersect(FlagNames).Any(static name => name != "--module"))
        || FindMistypedOption(Provisional, command: null) is not null;

    private static IEnumerable<string> FlagNames => Flags.Select(static flag => $"--{flag.Name}");

    private bool HasLeadingModule => _leading.ValuesOf("module").Any();

    /// <summary>The options with which another command reaches the same module and cluster.</summary>
    public static IEnumerable<string> SelectingOptions(CephArguments arguments) =>
    [
        .. arguments.ClusterOptions(),
        .. arguments.ValuesOf("from").TakeLast(1).SelectMany(static file => new[] { "--from", file }),
        .. arguments.ValuesOf("module").SelectMany(static path => new[] { "--module", path }),
    ];

    /// <returns>The error for an unknown option that resembles one of mgrp more than those of the command, or null.</returns>
    public static string? FindMistypedOption(CephArguments arguments, CommandEntry? command)
    {
        string[] declared = [.. OptionsOf(command)];
        string[] known = [.. declared, .. FlagNames, .. CephArguments.FlagNames];
        foreach (var typed in OptionsIn(arguments).Except(known))
        {
            if (NearestCommand.Among(known, typed) is { } nearest && !declared.Contains(nearest))
            {
                return $"unknown option '{typed}'; did you mean {nearest}?";
            }
        }

        return null;
    }

    /// <summary>The final arguments.</summary>
    /// <param name="commands">The module's commands; empty if they are not known.</param>
    public CephArguments Resolve(CommandTable commands)
    {
        var arguments = Provisional;
        if (commands.FindLongestPrefix(Provisional.Words) is { } command && !(HasLeadingModule && _leading.Bind(commands).IsBound))
        {
            arguments = Parse(flag => flag == "module" ? !HasLeadingModule : !OptionsOf(command).Contains($"--{flag}"));
        }

        CheckCombination(arguments);
        return arguments;
    }

    private static IEnumerable<string> OptionsIn(CephArguments arguments) =>
        arguments.Words.Where(static word => word is ['-', '-', ..]).Select(static word => word.Split('=')[0].Replace('_', '-'));

    // Older modules declare a switch as a choice, such as "--force".
    private static IEnumerable<string> OptionsOf(CommandEntry? command) => (command?.Signature.Arguments ?? [])
        .SelectMany(static argument => argument.Choices.Append($"--{argument.Name.Replace('_', '-')}"));

    private static void CheckCombination(CephArguments arguments)
    {
        if (arguments.ValuesOf("from").Any() && arguments.ValuesOf("record").Any())
        {
            throw new CommandLineException("--record needs a cluster, so it cannot be combined with --from");
        }

        if (arguments.ValuesOf("from").Any() && (arguments.ValuesOf("act").Any() || arguments.Connection.NamesCluster))
        {
            throw new CommandLineException("--from uses no cluster, so it cannot be combined with --act or with connection options");
        }
    }

    private bool Has(string flag) => Provisional.ValuesOf(flag).Any();

    private CephArguments Parse(Predicate<string> mayFollow)
    {
        CommandLineFlag[] flags = [.. Flags.Select(flag => flag with { IsOnlyBeforeCommand = !mayFollow(flag.Name) })];
        try
        {
            return CephArguments.Parse(_args, Environment.GetEnvironmentVariable(CephCommandLine.Variable), flags);
        }
        catch (CommandLineException error) when (error.Message.Split(": ", 2) is ["ceph", var message])
        {
            // The parser's messages name the subcommand that it was written for.
            message = message.Replace("mgrp ceph --help", "mgrp run --help", StringComparison.Ordinal);
            throw new CommandLineException(message, error.ExitCode);
        }
    }
}
