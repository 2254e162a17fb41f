using MgrPlatform.CephTool.Replies;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;

namespace MgrPlatform.CephTool;

/// <summary>Prints help and usage errors as <c>mgrp ceph</c> does, for commands that are known without a connection.</summary>
public static class CommandUsage
{
    /// <param name="program">What the user types before a command.</param>
    public static Task PrintHelpAsync(CommandTable commands, IReadOnlyList<string> words, string program) =>
        Console.Out.WriteAsync(TerminalStream.Clean(CommandHelp.Render(commands, words, TerminalSize.Columns, program)));

    /// <returns>The exit code.</returns>
    public static Task<int> PrintErrorAsync(CephArguments arguments, string error, CancellationToken cancellationToken) =>
        new ReplyPrinter(arguments.ReplyFormat, arguments, file: null)
            .PrintAsync(CommandResult.Failure(Errno.Invalid, error), cancellationToken);
}
