using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Placement.Shell;

/// <summary>The options of <c>mgrp guard</c>, for the command itself and for the preview of a script that calls it.</summary>
public static class GuardOptions
{
    public const string BootId = "boot-id-command";

    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(30);

    /// <summary>Those that it adds to the flags of <c>mgrp ceph</c>, or also accepts after the change.</summary>
    public static IReadOnlyList<CommandLineFlag> Flags { get; } =
    [
        CommandLineFlag.WithValue("timeout"), CommandLineFlag.WithValue("host"), CommandLineFlag.WithValue("set"),
        CommandLineFlag.WithValue("dir"), CommandLineFlag.WithValue(BootId),
    ];

    /// <returns>Null if guard refuses the value.</returns>
    public static TimeSpan? ParseTimeout(string text) =>
        Durations.TryParse(text, out var timeout, out _) && timeout > TimeSpan.Zero && timeout <= MaxTimeout ? timeout : null;

    /// <param name="script">The value of <c>--boot-id-command</c>; null without that option.</param>
    /// <param name="command">The arguments after <c>--</c>.</param>
    public static bool RefusesBootId(string? script, string[] command) =>
        script is not null && (string.IsNullOrWhiteSpace(script) || command is []);
}
