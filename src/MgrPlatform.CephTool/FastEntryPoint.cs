using MgrPlatform.CephTool.Clusters;

namespace MgrPlatform.CephTool;

/// <summary>The entry point for the commands that must start quickly: <c>mgrp ceph</c> and its shell completion.</summary>
public static class FastEntryPoint
{
    /// <summary>Whether this entry point handles a command line. All others need the full program.</summary>
    public static bool Replies(IReadOnlyList<string> args) =>
        args is ["ceph", ..] || (args is [CephCompletion.Hidden, ..] && CephCompletion.Typed([.. args.Skip(1)]) is not null);

    /// <param name="args">A command line that <see cref="Replies"/> accepts.</param>
    public static Task<int> RunAsync(string[] args) => ToolProcess.RunAsync(token => args[0] == "ceph"
        ? CephCommand.RunAsync(args[1..], token)
        : CephCompletion.WriteAsync(CephCompletion.Typed(args[1..])!, Console.Out, token));
}
