using System.Reflection;

namespace MgrPlatform.CephTool;

/// <summary>The version of mgrp, as the program prints it.</summary>
public static class Product
{
    private const int ShortCommit = 12;

    // VERSION+COMMIT; without the commit when it was built outside a git checkout.
    private static readonly string[] Built =
        (typeof(Product).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "0.0.0").Split('+');

    public static string Version => Built[0];

    public static string VersionLine =>
        Built is [_, { Length: >= ShortCommit } commit] ? $"mgrp {Version} ({commit[..ShortCommit]})" : $"mgrp {Version}";
}
