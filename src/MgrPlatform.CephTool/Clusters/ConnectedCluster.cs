using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>A cluster that is reached through Ceph's wire protocol.</summary>
internal sealed class ConnectedCluster(ClusterClient client, ConfigSnapshot options) : ICluster
{
    /// <summary>Timers support little more than this, so a longer timeout is treated as none.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(24);

    /// <summary>A command has no timeout unless an option sets one; <see cref="SendAsync"/> applies that.</summary>
    private static readonly TimeSpan CommandTimeout = Timeout.InfiniteTimeSpan;

    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(30);

    /// <param name="warnings">Receives a line for each invalid value in the configuration, and for each warning of the client.</param>
    /// <exception cref="CommandLineException">
    /// The cluster refuses the client, no monitor responds, or the configuration is incomplete.
    /// </exception>
    public static async Task<ConnectedCluster> ConnectAsync(
        ConnectionArguments arguments, TimeSpan? limit, TextWriter warnings, CancellationToken cancellationToken)
    {
        try
        {
            var configuration = CephConfiguration.Load(ClusterConfiguration.Source(arguments));
            foreach (var problem in configuration.Snapshot.Problems)
            {
                warnings.WriteLine($"mgrp: ceph: {problem.Message}");
            }

            var client = await ClusterConnector.ConnectAsync(
                configuration, arguments.Timeout ?? limit, failsFast: false, warnings, NullLoggerFactory.Instance, cancellationToken);

            // Ceph's CLI writes keyrings that others can read, and scripts expect its stderr, so only a terminal gets that warning.
            var isScript = Console.IsErrorRedirected;
            ClusterConnector.PrintWarnings(isScript ? client.Warnings.Except(client.Monitors.Options.Warnings) : client.Warnings, warnings);
            return new ConnectedCluster(client, configuration.Snapshot);
        }
        catch (ClientException error)
        {
            // Exit codes as in Ceph's CLI: a specific one for a refusal, 1 otherwise.
            throw new CommandLineException(
                $"ceph: {error.Message}", error.Errno == Errno.AccessDenied ? Errno.AccessDenied : ExitCode.Failure);
        }
    }

    public bool IsReefOrNewer => client.Monitors.Maps.MonMap is { MinMonRelease: >= Release.Reef };

    public bool DescribesNamedArguments => client.Monitors.Maps.MonMap is { DescribesNamedArguments: true };

    public string Fsid => $"{client.Monitors.Maps.MonMap?.Fsid}";

    public async Task<CommandResult> SendAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var option = target.Type is "osd" or "pg" or "mds" ? ClientKeys.OsdOpTimeout : ClientKeys.MonitorOpTimeout;
        var timeout = TimeoutOf(option);
        if (timeout <= TimeSpan.Zero || timeout > MaxTimeout)
        {
            return await RouteAsync(target, command, input, cancellationToken);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            return await RouteAsync(target, command, input, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var seconds = timeout.TotalSeconds.ToString(CultureInfo.InvariantCulture);
            return CommandResult.Failure(Errno.TimedOut, $"no reply within {seconds} s ({option.Name}); the command may still take effect");
        }
    }

    private TimeSpan TimeoutOf(OptionKey<TimeSpan> option) => client.Monitors.Maps.Config?.GetValueOrDefault(option.Name) is { } central
        ? options.With(ConfigLevel.Monitor, option.Name, central).Get(option)
        : options.Get(option);

    private async Task<CommandResult> RouteAsync(
        CommandTarget target, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var text = command.ToJsonString();
        try
        {
            return target switch
            {
                ("mon", "") => await client.Monitors.CommandAsync(text, input, CommandTimeout, cancellationToken),
                ("mon", var id) => await client.Daemons.TellMonitorAsync(id, text, input, CommandTimeout, cancellationToken),
                ("mon-mgr", _) => await client.Manager.CommandAsync(text, input, CommandTimeout, cancellationToken),
                ("mgr", var id) =>
                    await client.Manager.TellAsync(id.Length > 0 ? id : null, text, input, CommandTimeout, cancellationToken),
                ("osd", var id) => await client.Daemons.TellOsdAsync(
                    int.Parse(id, CultureInfo.InvariantCulture), text, input, CommandTimeout, cancellationToken),
                ("mds", var id) => await client.Daemons.TellMdsAsync(id, text, input, CommandTimeout, cancellationToken),
                ("pg", var id) => await TellPrimaryAsync(id, command, input, cancellationToken),
                _ => throw new CommandLineException(
                    $"ceph: cannot send commands to {target.Type}.{target.Id}; the target must be a mon, osd, mds or mgr"),
            };
        }
        catch (ClientException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
    }

    public async Task<CommandResult> PingAsync(string monitor, CancellationToken cancellationToken)
    {
        try
        {
            return CommandResult.Success(await client.Daemons.PingMonitorAsync(monitor, PingTimeout, cancellationToken));
        }
        catch (ClientException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }
    }

    public async Task WatchAsync(string level, Action<string, string> print, CancellationToken cancellationToken)
    {
        using var listening = client.Monitors.Listen(what =>
        {
            if (what is MonitorEvent.ClusterLogged logged)
            {
                foreach (var entry in logged.Entries)
                {
                    print(entry.Channel, LogLine.Of(entry));
                }
            }
        });
        await client.Monitors.SubscribeAsync($"log-{level}");
        try
        {
            await client.Monitors.Running.WaitAsync(cancellationToken);
        }
        catch (ClientException error)
        {
            throw new CommandLineException($"ceph: {error.Message}", ExitCode.Failure);
        }
    }

    public ValueTask DisposeAsync() => client.DisposeAsync();

    private async Task<CommandResult> TellPrimaryAsync(
        string id, JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var addressed = (JsonObject)command.DeepClone();
        addressed["pgid"] = id;
        await client.Monitors.SubscribeAsync("osdmap"); // The subscription stays open, because sending to an OSD needs the newest map.
        var map = await client.Monitors.WhenAsync(static maps => maps.OsdMap, cancellationToken);
        if (!PgId.TryParse(id, out var pg) || !map.Client.Pools.ContainsKey(pg.Pool))
        {
            return CommandResult.Failure(Errno.NotFound, $"PG {id} does not exist");
        }

        var primary = new PgMapper(map).Map(pg).ActingPrimary;
        return primary < 0
            ? CommandResult.Failure(Errno.TryAgain, $"PG {id} has no primary OSD")
            : await client.Daemons.TellOsdAsync(primary, addressed.ToJsonString(), input, CommandTimeout, cancellationToken);
    }
}
