using MgrPlatform.CephTool.Words;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>Directs the Ceph tools in a child process to the cluster that this process uses. They keep their own key.</summary>
public static class ClusterEnvironment
{
    /// <summary>Keeps mgrp from preferring a dev cluster in the working directory to Ceph's variables.</summary>
    private const string Marker = "MGRP_GUARDED";

    internal static bool IsInherited => Environment.GetEnvironmentVariable(Marker) is { Length: > 0 };

    /// <param name="environment">That of the child.</param>
    /// <param name="arguments">The options from which the configuration was loaded.</param>
    public static void Apply(IDictionary<string, string?> environment, CephConfiguration configuration, ConnectionArguments arguments)
    {
        // A child cannot read a pipe again, so it gets the monitors that the pipe had.
        var monitors = configuration.IsDescriptor || configuration.Snapshot.FindSetting("mon_host") is { Level: > ConfigLevel.File }
            ? configuration.Find("mon_host")
            : null;
        if (configuration.Path.Length > 0 && !(configuration.IsDescriptor && monitors is not null))
        {
            environment["CEPH_CONF"] = Path.GetFullPath(configuration.Path);
        }

        // In Ceph's tools, CEPH_ARGS overrides CEPH_CONF, so it must not name another cluster.
        environment.TryGetValue(CephCommandLine.Variable, out var text);
        var inherited = CephCommandLine.ParseVariable(text, CephArguments.Flags);
        List<string> words =
        [
            .. inherited.Arguments.Where(static argument => argument.Name is not ("conf" or "cluster" or "mon_host"))
                .SelectMany(static argument => argument.Typed),
            .. inherited.Words,
        ];
        if (arguments.Cluster is { } cluster)
        {
            words.AddRange("--cluster", cluster);
        }

        if (monitors is not null)
        {
            words.AddRange("-m", string.Join(',', monitors.Split([' ', '\t', ',', ';'], StringSplitOptions.RemoveEmptyEntries)));
        }

        environment.Remove(CephCommandLine.Variable);
        if (words.Count > 0)
        {
            environment[CephCommandLine.Variable] = string.Join(' ', words);
        }

        environment[Marker] = "1";
    }
}
