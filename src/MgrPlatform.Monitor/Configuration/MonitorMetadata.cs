using System.Globalization;
using System.Reflection;
using System.Runtime.InteropServices;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>What a monitor says of itself and its host, under Ceph's names.</summary>
internal static class MonitorMetadata
{
    /// <summary>
    /// A key that Ceph's monitors do not have: this one takes the active manager's command table from any beacon. Managers look for it.
    /// </summary>
    public const string TakesCommandTables = "mgrp_command_table";

    /// <summary>The release whose words and formats ours are.</summary>
    public const string VersionNumber = "16.2.15";

    public static readonly string CephVersion = $"ceph version {VersionNumber} "
        + $"(MgrPlatform {typeof(MonitorMetadata).Assembly.GetName().Version?.ToString(3)}) pacific (stable)";

    /// <summary>The commit that this monitor was built from; empty when the build did not record it.</summary>
    public static readonly string Commit = typeof(MonitorMetadata).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
        ?.InformationalVersion.Split('+').ElementAtOrDefault(1) ?? "";

    private const string Release = "/etc/os-release";

    public static IReadOnlyDictionary<string, string> OfThisHost(
        EntityAddressVector addresses, IReadOnlyList<BlockDevice> disks) => new SortedDictionary<string, string>(StringComparer.Ordinal)
    {
        ["addrs"] = addresses.ToString(),
        ["arch"] = RuntimeInformation.OSArchitecture == Architecture.X64
            ? "x86_64"
            : RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant(),
        ["ceph_release"] = "pacific",
        ["ceph_version"] = CephVersion,
        ["ceph_version_short"] = VersionNumber,
        ["compression_algorithms"] = "none",
        ["cpu"] = FirstValue("/proc/cpuinfo", "model name", ':'),
        ["device_ids"] = string.Join(',', from disk in disks where disk.Id.Length > 0 select $"{disk.Name}={disk.Id}"),
        ["device_paths"] = string.Join(',', from disk in disks where disk.Path.Length > 0 select $"{disk.Name}={disk.Path}"),
        ["devices"] = string.Join(',', disks.Select(static disk => disk.Name)),
        ["distro"] = FirstValue(Release, "ID", '='),
        ["distro_description"] = FirstValue(Release, "PRETTY_NAME", '='),
        ["distro_version"] = FirstValue(Release, "VERSION_ID", '='),
        ["hostname"] = Environment.MachineName,
        ["kernel_description"] = FirstLine("/proc/sys/kernel/version"),
        ["kernel_version"] = FirstLine("/proc/sys/kernel/osrelease"),
        ["mem_swap_kb"] = FirstValue("/proc/meminfo", "SwapTotal", ':').Replace(" kB", "", StringComparison.Ordinal),
        ["mem_total_kb"] = (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 1024).ToString(CultureInfo.InvariantCulture),
        [TakesCommandTables] = "any beacon",
        ["os"] = "Linux",
    };

    private static string FirstLine(string path) => Lines(path).FirstOrDefault("");

    private static string FirstValue(string path, string name, char separator)
    {
        foreach (var line in Lines(path))
        {
            var at = line.IndexOf(separator, StringComparison.Ordinal);
            if (at > 0 && line[..at].Trim() == name)
            {
                return line[(at + 1)..].Trim().Trim('"');
            }
        }

        return "";
    }

    // What cannot be read is not known; nobody's work depends on it.
    private static string[] Lines(string path) => File.Exists(path) ? File.ReadAllLines(path) : [];
}
