namespace MgrPlatform.Modules.Data.Settings;

/// <summary>
/// The built-in commands that a sidecar handles instead of the cluster. Each is given by how it begins. A command is written without
/// <c>ceph</c>, and is compared with a space at its end.
/// </summary>
public static class HostCommands
{
    private const string ModuleCommands = "module ";

    /// <summary>The text before and after a module's name.</summary>
    private static readonly (string Before, char After)[] Settings =
    [
        ("mgr module enable ", ' '),
        ("mgr module disable ", ' '),
        ("config set mgr mgr/", '/'),
        ("config get mgr mgr/", '/'),
        ("config rm mgr mgr/", '/'),
    ];

    /// <summary>The cluster has these too, with its own results.</summary>
    private static readonly string[] OwnState = ["health detail ", "mgr services ", "config-key rm mgr/", "config-key rm mgrp/"];

    /// <summary>Whether it is a command of the module host, or concerns a setting of one of its modules.</summary>
    public static bool IsAboutModules(string command, Func<string, bool> hasModule) =>
        Begins(command, ModuleCommands) || (ModuleOfSetting(command) is { } module && hasModule(module));

    /// <summary>Whether it concerns the host's own health, services or stored keys.</summary>
    public static bool IsAboutOwnState(string command) => OwnState.Any(start => Begins(command, start));

    /// <summary>Both rules as a list, for a client that composes commands about this module.</summary>
    internal static IEnumerable<string> BeginningsFor(string module) =>
        [ModuleCommands, .. OwnState, .. Settings.Select(setting => setting.Before + module + setting.After)];

    internal static bool Begins(string command, string start) => $"{command} ".StartsWith(start, StringComparison.Ordinal);

    private static string? ModuleOfSetting(string command) => Settings
        .Where(setting => command.StartsWith(setting.Before, StringComparison.Ordinal))
        .Select(setting => command[setting.Before.Length..].Split(setting.After)[0])
        .FirstOrDefault();
}
