using System.Text.RegularExpressions;
using MgrPlatform.Placement.Shell;

namespace MgrPlatform.Placement.Runbooks;

/// <summary>Reads the names that systemd, cephadm and Rook give to daemons.</summary>
internal static partial class DaemonNames
{
    /// <summary>Client I/O does not depend on these.</summary>
    public static bool IsAuxiliary(string? type) => type is "crash" or "crashcollector" or "exporter" or "ceph-exporter" or "node-exporter"
        or "prometheus" or "grafana" or "alertmanager" or "operator" or "tools";

    public static bool IsDeployment(string kind) => kind is "deploy" or "deployment" or "deployments" or "deployment.apps";

    public static Target OfUnit(string unit, ToolLine line)
    {
        var target = Read(Unit().Match(unit)) ?? throw Unknown(unit, "a unit of Ceph");
        return target.Id is null && !IsAuxiliary(target.Type) ? target with { Place = line.Host } : target;
    }

    public static IEnumerable<Target> OfCephUnits(string[] units, ToolLine line) =>
        units.Where(static unit => Unit().IsMatch(unit) || UnknownValue.IsIn(unit)).Select(unit => OfUnit(unit, line));

    public static IEnumerable<Target> OfDeployments(string[] names, ToolLine line) => names
        .Where(static name => !IsDeployment(name))
        .DefaultIfEmpty(line.Value("l") ?? line.Value("selector") ?? "")
        .Select(static name => Read(Deployment().Match(name)) ?? throw Unknown(name, "a deployment of Rook"));

    public static Target? OfDataFolder(string path) => Read(DataFolder().Match(path));

    private static NotSimulatedException Unknown(string name, string expected) =>
        new(UnknownValue.Explain([name]) ?? $"'{name}' is not known as {expected}");

    private static Target? Read(Match match)
    {
        return match.Success ? new Target(Part("type"), Part("id")) : null;

        string? Part(string name) => match.Groups[name].Value is { Length: > 0 } and not "*" and var value ? value : null;
    }

    [GeneratedRegex("""
        ^ceph ( \*?
              | -(?<type>osd|mon|mgr|mds|radosgw|crash) (\* | @(?<id>.+?))?
              | -[^@]+@(?<type>[a-z-]+)\.(?<id>.+?)
              | -[0-9a-f-]{36} )
        (\.service|\.target)?$
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Unit();

    [GeneratedRegex("^(app=)?rook-ceph-(?<type>[a-z]+)(-(?<id>[^,=]+))?$|^ceph-(?<type>osd)-id=(?<id>[^,]+)$")]
    private static partial Regex Deployment();

    [GeneratedRegex(@"^/var/lib/ceph/(?<type>osd|mon|mgr|mds)/ceph-(?<id>[^/*]+)(/\*?)?$")]
    private static partial Regex DataFolder();
}
