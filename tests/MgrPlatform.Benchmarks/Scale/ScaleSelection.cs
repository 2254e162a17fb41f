using System.Text.RegularExpressions;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The environment variables that select what a <c>scale</c> benchmark runs.</summary>
internal static class ScaleSelection
{
    public const string Usage = """
        The scale benchmarks read these environment variables:

          MGRP_SCALE           OSDS or OSDS,PGS; at least 200 OSDs
          MGRP_SCALE_PRODUCT   some of mgrp,ceph16,ceph20
          MGRP_SCALE_PARTS     parts of 'scale manager': maps,restarts,reports,limit,idle,commands,changes;
                               without restarts, one manager is measured instead of three
          MGRP_SCALE_COMMANDS  a regular expression for the names of command rows, such as '^mgr: pg ls'
        """;

    public static ClusterSize? Size => ClusterSize.Parse(Environment.GetEnvironmentVariable("MGRP_SCALE"));

    public static bool Includes(ScaleProduct product) => Includes("MGRP_SCALE_PRODUCT", product);

    public static bool Includes(CephInstallation release) =>
        Includes(release.Release == CephRelease.Pacific ? ScaleProduct.Ceph16 : ScaleProduct.Ceph20);

    public static bool Includes(ScalePart part) => Includes("MGRP_SCALE_PARTS", part);

    public static bool Includes(ReadCommand command) =>
        Regex.IsMatch(command.Name, Environment.GetEnvironmentVariable("MGRP_SCALE_COMMANDS") ?? "");

    private static bool Includes<T>(string variable, T value)
        where T : struct, Enum
    {
        var selected = Environment.GetEnvironmentVariable(variable)?.Split(',').Select(Parse).ToList();
        return selected is null || selected.Contains(value);

        T Parse(string name) => Enum.TryParse<T>(name, ignoreCase: true, out var parsed)
            ? parsed
            : throw new FormatException($"{variable} has the unknown value '{name}'; see --help");
    }
}

internal enum ScaleProduct
{
    Mgrp,
    Ceph16,
    Ceph20,
}

internal enum ScalePart
{
    Maps,
    Restarts,
    Reports,
    Limit,
    Idle,
    Commands,
    Changes,
}
