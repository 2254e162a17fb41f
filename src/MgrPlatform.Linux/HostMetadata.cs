using System.Net;
using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

/// <summary>What <c>ceph mon metadata</c> and <c>ceph mgr metadata</c> show of a daemon's host, under Ceph's keys.</summary>
public static class HostMetadata
{
    private const string OsRelease = "/etc/os-release";

    /// <summary>A value that cannot be read is empty.</summary>
    public static SortedDictionary<string, string> Read() => Read(Dns.GetHostName(), Environment.GetEnvironmentVariable);

    /// <param name="hostName">With its domain, if the kernel has one; Ceph's daemons do not shorten it.</param>
    /// <param name="environment">cephadm and Rook describe the container in variables.</param>
    public static SortedDictionary<string, string> Read(string hostName, Func<string, string?> environment)
    {
        var metadata = ReadSystem();
        metadata["hostname"] = hostName;
        var hasPodName = Copy("POD_NAME", "pod_name");
        var hasContainerName = Copy("CONTAINER_NAME", "container_name");
        var hasImage = Copy("CONTAINER_IMAGE", "container_image");
        if (hasPodName || hasContainerName || hasImage)
        {
            Copy("POD_NAMESPACE", "pod_namespace");
            if (Copy("NODE_NAME", "hostname"))
            {
                metadata["container_hostname"] = hostName;
            }
        }

        return metadata;

        bool Copy(string variable, string key)
        {
            if (environment(variable) is not { Length: > 0 } value)
            {
                return false;
            }

            metadata[key] = value;
            return true;
        }
    }

    private static SortedDictionary<string, string> ReadSystem() => new(StringComparer.Ordinal)
    {
        ["arch"] = RuntimeInformation.OSArchitecture switch
        {
            Architecture.X64 => "x86_64",
            Architecture.Arm64 => "aarch64",
            var other => other.ToString().ToLowerInvariant(),
        },
        ["cpu"] = FirstValue("/proc/cpuinfo", "model name", ':'),
        ["distro"] = FirstValue(OsRelease, "ID", '='),
        ["distro_description"] = FirstValue(OsRelease, "PRETTY_NAME", '='),
        ["distro_version"] = FirstValue(OsRelease, "VERSION_ID", '='),
        ["kernel_description"] = Lines("/proc/sys/kernel/version").FirstOrDefault(""),
        ["kernel_version"] = Lines("/proc/sys/kernel/osrelease").FirstOrDefault(""),
        ["mem_swap_kb"] = FirstValue("/proc/meminfo", "SwapTotal", ':').Replace(" kB", "", StringComparison.Ordinal),
        ["mem_total_kb"] = FirstValue("/proc/meminfo", "MemTotal", ':').Replace(" kB", "", StringComparison.Ordinal),
        ["os"] = "Linux",
    };

    private static string FirstValue(string path, string name, char separator)
    {
        foreach (var line in Lines(path))
        {
            if (line.Split(separator, 2, StringSplitOptions.TrimEntries) is [var key, var value] && key == name)
            {
                return value.Trim('"');
            }
        }

        return "";
    }

    private static string[] Lines(string path)
    {
        try
        {
            return File.ReadAllLines(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
