namespace MgrPlatform.CephTool.Advice;

/// <summary>The commands of mgrp itself, which are easily mistaken for a cluster's. A test compares them with mgrp's parser.</summary>
public static class ProgramCommands
{
    /// <summary>The bundled modules that <c>mgrp run</c> runs next to any manager.</summary>
    public static IReadOnlyList<string> Advisers { get; } = ["checkup", "preview", "diagnose", "rebalance"];

    public static IReadOnlyList<string> Subcommands { get; } =
    [
        "guard", "run", "snapshot", "dev", "sidecar", "completion", "module new", "module check", "module dev", "module test-cluster",
        "module sdk", "module pack", "module sign", "module show", "module index", "module apply", "module allow",
    ];

    /// <summary>Whether an adviser's command needs its jobs or stored data, which <c>mgrp run</c> does not keep.</summary>
    internal static bool KeepsState(IReadOnlyList<string> words) =>
        words is ["checkup", "mute" or "mutes" or "unmute", ..] or ["rebalance", not ("plan" or "usage"), ..]
        && !words.Any(static word => word is "--dry-run" or "--commands");

    /// <returns>The subcommand with which the words begin, or null.</returns>
    internal static string? FindSubcommand(IReadOnlyList<string> words) =>
        Subcommands.FirstOrDefault(name => name.Split(' ') is var parts && words.Take(parts.Length).SequenceEqual(parts));
}
