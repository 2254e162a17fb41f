namespace MgrPlatform.Configuration;

/// <summary>Where a value comes from. A later level overrides an earlier one, in Ceph's order.</summary>
public enum ConfigLevel
{
    /// <summary><c>--default-NAME</c>, which replaces the built-in default.</summary>
    Default,

    /// <summary><c>mgrp mon run -o</c>. Ceph has no such level.</summary>
    Startup,

    /// <summary>The monitors' configuration database: <c>ceph config set</c>.</summary>
    Monitor,

    File,

    /// <summary><c>CEPH_ARGS</c> and <c>CEPH_KEYRING</c>.</summary>
    Environment,

    CommandLine,

    /// <summary><c>ceph tell DAEMON config set</c> and <c>injectargs</c>. It lasts until the daemon exits.</summary>
    Override,
}

public static class ConfigLevels
{
    /// <summary>The name in <c>config diff</c>.</summary>
    public static string ToName(this ConfigLevel level) => level switch
    {
        ConfigLevel.Default => "default",
        ConfigLevel.Startup => "startup",
        ConfigLevel.Monitor => "mon",
        ConfigLevel.File => "file",
        ConfigLevel.Environment => "env",
        ConfigLevel.CommandLine => "cmdline",
        _ => "override",
    };

    /// <summary>The source in a message, when nothing more precise is known.</summary>
    internal static string ToSource(this ConfigLevel level) => level switch
    {
        ConfigLevel.Monitor => "monitor configuration database",
        ConfigLevel.File => "ceph.conf",
        ConfigLevel.Environment => "environment",
        ConfigLevel.Override => "runtime override",
        _ => "command line",
    };
}
