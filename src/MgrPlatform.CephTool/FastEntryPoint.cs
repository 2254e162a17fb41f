using MgrPlatform.CephTool.Clusters;

namespace MgrPlatform.CephTool;

/// <summary>The entry point for the commands that must start quickly: <c>mgrp ceph</c> and its shell completion.</summary>
public static class FastEntryPoint
{
    /// <summary>Whether this entry point handles a command line. All others need the full program.</summary>
    /// <remarks>Handlebars compiles a template at run time, so a command line that may contain one needs the full program.</remarks>
    public static bool Replies(IReadOnlyList<string> args) =>
        (args is ["ceph", ..] || (args is [CephCompletion.Hidden, ..] && CephCompletion.Typed([.. args.Skip(1)]) is not null))
        && !args.Any(static word => word.Contains("template=", StringComparison.Ordinal));

    /// <param name="args">A command line that <see cref="Replies"/> accepts.</param>
    public static Task<int> RunAsync(string[] args) => ToolProcess.RunAsync(token => args[0] == "ceph"
        ? CephCommand.RunAsync(args[1..], templates: null, token)
        : CephCompletion.WriteAsync(CephCompletion.Typed(args[1..])!, Console.Out, token));
}
