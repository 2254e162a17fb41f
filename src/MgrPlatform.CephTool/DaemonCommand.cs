using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.CephTool;

/// <summary>
/// <c>mgrp ceph daemon {NAME|SOCKET} COMMAND…</c>: sends a command to a local daemon's admin socket, without the monitors.
/// </summary>
internal static class DaemonCommand
{
    /// <exception cref="CommandLineException">Arguments are missing, or the socket does not exist.</exception>
    public static Task<int> RunAsync(CephArguments arguments, CancellationToken cancellationToken)
    {
        if (arguments.Words is not ["daemon", var name, _, ..])
        {
            throw new CommandLineException(
                arguments.Words[0] == "daemonperf"
                    ? "ceph: daemonperf is not supported; 'mgrp ceph daemon NAME perf dump' shows the same counters"
                    : "ceph: daemon requires at least 3 arguments: daemon {NAME|SOCKET} COMMAND...",
                Errno.Invalid);
        }

        var socket = name.Contains('/', StringComparison.Ordinal)
            ? name
            : FindSocket(name, ClusterChoice.Make(arguments, Console.Error, needsMonitors: true).RequireConnection(arguments));
        var rest = arguments with { Words = arguments.Words[2..], AdminSocket = socket };
        return CephCommand.AskSocketAsync(rest, ClusterConnection.Open(rest, directory: null), cancellationToken);
    }

    private static string FindSocket(string name, ConnectionArguments arguments)
    {
        if (!EntityName.TryParse(name, out var daemon))
        {
            throw new CommandLineException(
                $"ceph: '{name}' is neither a daemon name such as osd.0 nor the path of an admin socket", Errno.Invalid);
        }

        try
        {
            var configuration = CephConfiguration.Load(ClusterConfiguration.Source(arguments) with { Name = daemon });
            return configuration.Get("admin_socket", $"/var/run/ceph/{configuration.Cluster}-{daemon}.asok");
        }
        catch (ClientException error)
        {
            throw new CommandLineException($"ceph: can't get admin socket path: {error.Message}", Errno.Invalid);
        }
    }
}
