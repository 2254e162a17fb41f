using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.AsCeph;

/// <summary><c>--version</c> in the format that orchestrators parse, followed by the mgrp version.</summary>
internal static class CephVersion
{
    private const string BuiltIn = "ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    /// <param name="version">The Ceph version to print; null for 16.2.15, whose formats mgrp monitors use.</param>
    public static int Print(string? version)
    {
        Console.WriteLine($"{Choose(version)} {Product.VersionLine}");
        return ExitCode.Success;
    }

    /// <summary>
    /// Returns the given version, even one of a Ceph build without a version number. Returns the default if there is none, or if
    /// it is an mgrp monitor's version, which has one word more than orchestrators expect.
    /// </summary>
    public static string Choose(string? version) =>
        version?.StartsWith("ceph version ", StringComparison.Ordinal) == true && CephBuild.Parse(version) is not { IsMgrp: true }
            ? version
            : BuiltIn;

    /// <summary>
    /// Prints the monitors' version. If they are unreachable, as in a new container, prints that of the installed Ceph.
    /// </summary>
    public static async Task<int> PrintOfClusterAsync(DaemonArguments? arguments, CancellationToken cancellationToken) =>
        Print(await AskMonitorsAsync(arguments, cancellationToken)
            ?? InstalledCeph.FindInPath(Environment.GetEnvironmentVariable("PATH"))?.Text);

    private static async Task<string?> AskMonitorsAsync(DaemonArguments? arguments, CancellationToken cancellationToken)
    {
        try
        {
            var type = (arguments?["id"] ?? arguments?["name"]) is null ? EntityType.Client : EntityType.Manager;
            var configuration = arguments?.Load(type, Environment.GetEnvironmentVariable)
                ?? CephConfiguration.Load(CephConfigurationSource.FromEnvironment(new EntityName(type, "admin")));
            var options = await MonitorClientOptions.FromAsync(configuration, cancellationToken);
            await using var cluster = await ClusterClient.ConnectAsync(
                options, ProbeTimeout, null, TimeProvider.System, NullLoggerFactory.Instance, cancellationToken);
            var reply = await cluster.Monitors.CommandAsync("""{"prefix":"version"}""", default, ProbeTimeout, cancellationToken);
            return reply.IsSuccess ? reply.OutputText.Trim() : null;
        }
        catch (ClientException)
        {
            return null;
        }
    }
}
