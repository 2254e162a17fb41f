using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Configuration.CommandLines;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.CephTool;

/// <summary>Connects another subcommand to the cluster that <c>mgrp ceph</c> would use.</summary>
public static class ClusterConnector
{
    /// <exception cref="ClientException">There is no usable ceph.conf.</exception>
    public static CephConfiguration FindConfiguration(CephArguments arguments)
    {
        var connection = ClusterChoice.Make(arguments, Console.Error, needsMonitors: true).RequireConnection(arguments);
        return CephConfiguration.Load(ClusterConfiguration.Source(connection));
    }

    /// <param name="options">Connection options of <c>mgrp ceph</c>, such as <c>--conf FILE</c>.</param>
    /// <exception cref="CommandLineException">An option is invalid, or the dev cluster is not running.</exception>
    /// <exception cref="ClientException">The configuration is incomplete, or the monitors refuse the key or do not respond.</exception>
    public static async Task<ClusterClient> ConnectAsync(string[] options, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var arguments = CephArguments.Parse(options, Environment.GetEnvironmentVariable(CephCommandLine.Variable));
        var configuration = FindConfiguration(arguments);
        var client = await ConnectAsync(
            configuration, timeout, failsFast: false, Console.Error, NullLoggerFactory.Instance, cancellationToken);
        PrintWarnings(client.Warnings, Console.Error);
        return client;
    }

    /// <summary>Prints the state of the monitors if connecting is slow. A later error repeats it only if it has changed.</summary>
    /// <param name="failsFast">Stop waiting if too few monitors respond.</param>
    public static async Task<ClusterClient> ConnectAsync(
        CephConfiguration configuration, TimeSpan? timeout, bool failsFast, TextWriter output, ILoggerFactory loggers,
        CancellationToken cancellationToken)
    {
        string? printed = null;
        try
        {
            return await ClusterClient.ConnectAsync(configuration, timeout, KeepsWaiting, loggers, cancellationToken);
        }
        catch (ClientException error) when (printed is not null && error.Message.EndsWith(printed, StringComparison.Ordinal))
        {
            throw new ClientException(error.Errno, error.Message[..^printed.Length].TrimEnd(), error) { Probe = error.Probe };
        }

        bool KeepsWaiting(QuorumProbe probe)
        {
            if (failsFast && probe.LacksMajority)
            {
                return false;
            }

            // A script is not notified of a mere election, because its command will probably succeed.
            if (output != TextWriter.Null && (probe.LacksMajority || !Console.IsErrorRedirected))
            {
                printed = probe.ToString();
                output.WriteLine($"mgrp: still waiting for a monitor quorum\n{printed}");
            }

            return true;
        }
    }

    public static void PrintWarnings(IEnumerable<string> warnings, TextWriter output)
    {
        foreach (var warning in warnings)
        {
            output.WriteLine($"mgrp: warning: {warning}");
        }
    }
}
