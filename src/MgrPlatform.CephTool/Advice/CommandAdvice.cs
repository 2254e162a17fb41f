using MgrPlatform.Commands;

namespace MgrPlatform.CephTool.Advice;

/// <summary>Why a command is unknown, other than because of a typo.</summary>
/// <param name="Text">Empty if no reason is known.</param>
/// <param name="IsCertain">The command is no typo, so a similar command would be a misleading suggestion.</param>
internal sealed record CommandAdvice(string Text, bool IsCertain)
{
    public static CommandAdvice None { get; } = new("", IsCertain: false);

    /// <summary>The manager's commands, if it has the command already. The monitors list it only after its next report.</summary>
    public CommandTable? NewerCommands { get; init; }

    public string After(string error) => Text.Length == 0 ? error : $"{error}\n{Text}";
}
