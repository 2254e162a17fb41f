using System.Text.RegularExpressions;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Settings;

/// <summary>
/// Makes the commands that messages suggest work where this host runs. A message quotes a command as it is typed for a manager, as in
/// <c>see 'ceph module ls'</c>, so neither a module nor a state machine needs to know its host.
/// </summary>
public sealed partial class CommandHints
{
    private readonly bool _isOneCommand;

    private CommandHints(IEnumerable<string> program, bool isOneCommand)
    {
        Program = ShellWords.Join(program);
        _isOneCommand = isOneCommand;
    }

    public static CommandHints ForManager { get; } = new(["ceph"], isOneCommand: false);

    /// <summary>What an operator types before a command of a module.</summary>
    public string Program { get; }

    public static CommandHints ForSidecar(string directory) => new(["mgrp", "ceph", "--dir", directory], isOneCommand: false);

    /// <param name="options">Those that select the cluster and the module.</param>
    public static CommandHints ForRun(IEnumerable<string> options) => new(["mgrp", "run", .. options], isOneCommand: true);

    /// <summary>What to run for a command of the host, such as <c>module reload x</c>. It is not enclosed in quotes.</summary>
    public string Line(string command) => _isOneCommand ? RunAgain(command) ?? $"ceph {command}" : $"{Program} {command}";

    /// <summary>Adapts a message of the host.</summary>
    public string Adapt(string message) => Adapt(message, scope: null);

    /// <param name="scope">Null for a message of the host, which is never about the cluster's manager.</param>
    internal string Adapt(string message, IHintScope? scope) =>
        this == ForManager ? message : Hint().Replace(_isOneCommand ? LaterReload().Replace(message, "") : message, hint =>
        {
            var (quote, command) = (hint.Groups["quote"].Value, hint.Groups["command"].Value);
            if (_isOneCommand && IsBuiltIn(command, scope))
            {
                return RunAgain(command) ?? hint.Value;
            }

            return $"{quote}{ProgramFor(command, scope)} {command}{quote}";
        });

    /// <summary>Addresses each command of a shell line, such as a finding's fix.</summary>
    internal string Address(string line, IHintScope scope) =>
        this == ForManager ? line : ProgramInLine().Replace(
            line, match => match.Groups["command"] is { Success: true } command ? ProgramFor(command.Value, scope) : match.Value);

    private static bool IsBuiltIn(string command, IHintScope? scope) => scope is null
        ? HostCommands.IsAboutModules(command, static _ => true) || HostCommands.IsAboutOwnState(command)
        : HostCommands.IsAboutModules(command, scope.HasModule);

    private string ProgramFor(string command, IHintScope? scope) =>
        (!_isOneCommand && IsBuiltIn(command, scope)) || scope?.HasCommand(command) == true ? Program : "ceph";

    /// <summary><c>mgrp run</c> has options instead of the host's commands. Its arguments may be secret, and are not repeated.</summary>
    private static string? RunAgain(string command) => command.Split(' ', 5) switch
    {
        ["config", "set", _, var key, var value] => With($"--option {key.Split('/')[^1]}={value}"),
        ["config", "rm", _, var key] => $"the same command without '--option {key.Split('/')[^1]}'",
        ["module", "secret", "set", _, var rest] => With($"--option {rest.Split(' ')[0]}=VALUE"),
        ["module", "mode", _, "act"] => With("--act"),
        ["module", "logs", ..] => With("--verbose"),
        ["module", "reload", ..] => "the same command again",
        _ => null,
    };

    private static string With(string option) => $"the same command with 'mgrp run {option}'";

    /// <summary><c>mgrp run</c> loads the module again in any case.</summary>
    [GeneratedRegex(" and then 'ceph module reload [^'\n]{1,100}'")]
    private static partial Regex LaterReload();

    [GeneratedRegex(@"(?<quote>['`])ceph (?<command>[^'`\n]{1,500})\k<quote>")]
    private static partial Regex Hint();

    // Quoted and escaped text is matched too, so that '&& ceph' within a name is skipped.
    [GeneratedRegex(""" '[^']*' | "(\\.|[^"\\])*" | \\. | (?<=^|&&\s)ceph(?=[ ](?<command>.{1,500})) """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex ProgramInLine();
}
