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
    private const string Own = "ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    /// <param name="version">Null for the release whose formats our monitors have.</param>
    public static int Print(string? version)
    {
        Console.WriteLine($"{Choose(version)} {Product.VersionLine}");
        return ExitCode.Success;
    }

    /// <summary>An mgrp monitor's version has one word too many. A build of Ceph without a version number is printed as it is.</summary>
    public static string Choose(string? version) =>
        version?.StartsWith("ceph version ", StringComparison.Ordinal) == true && CephBuild.Parse(version) is not { IsMgrp: true }
            ? version
            : Own;

    /// <summary>Of the monitors; where they cannot be asked, as in a new container, of the Ceph that is installed.</summary>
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
