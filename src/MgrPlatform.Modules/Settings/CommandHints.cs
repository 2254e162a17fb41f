using System.Text.RegularExpressions;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Settings;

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
    public string Adapt(string message) => Adapt(message, module: null, []);

    /// <summary>Adapts a message of or about a module. What it says about other modules may be meant for the cluster's manager.</summary>
    public string Adapt(string message, string? module, IEnumerable<CommandDeclaration> commands) =>
        this == ForManager ? message : Hint().Replace(message, hint =>
        {
            var (quote, command) = (hint.Groups["quote"].Value, hint.Groups["command"].Value);
            var isOfHost = IsOfHost(command, module);
            if (isOfHost && _isOneCommand)
            {
                return RunAgain(command) ?? hint.Value;
            }

            var isOfModule = commands.Any(declared => $"{command} ".StartsWith($"{declared.Prefix} ", StringComparison.Ordinal));
            return isOfHost || isOfModule ? $"{quote}{Program} {command}{quote}" : hint.Value;
        });

    private static bool IsOfHost(string command, string? module) => command.Split(' ') switch
    {
        ["module", ..] => true,
        ["mgr", "module", "enable" or "disable", var name, ..] => name == (module ?? name),
        ["config", "set" or "get" or "rm", "mgr", var key, ..] => key.Split('/') is ["mgr", var name, ..] && name == (module ?? name),
        ["health", ..] or ["config-key", "rm", ..] => module is null,
        _ => false,
    };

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

    [GeneratedRegex(@"(?<quote>['`])ceph (?<command>[^'`\n]{1,500})\k<quote>")]
    private static partial Regex Hint();
}
