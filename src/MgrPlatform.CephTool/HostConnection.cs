using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool;

/// <summary>Another subcommand's connection to the cluster or sidecar that <c>mgrp ceph</c> would use.</summary>
public sealed class HostConnection : IAsyncDisposable
{
    private ConnectedCluster? _cluster;
    private ClusterConnection? _socket;

    private HostConnection()
    {
    }

    /// <param name="options">Connection options of <c>mgrp ceph</c>, such as <c>--conf FILE</c>.</param>
    /// <exception cref="CommandLineException">There is no cluster, or it does not respond in time.</exception>
    public static async Task<HostConnection> OpenAsync(string[] options, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var arguments = CephArguments.Parse(options, Environment.GetEnvironmentVariable(CephCommandLine.Variable));
        var choice = ClusterChoice.Make(arguments, Console.Error);
        return choice.Connection is { } connection
            ? new HostConnection { _cluster = await ConnectedCluster.ConnectAsync(connection, timeout, TextWriter.Null, cancellationToken) }
            : new HostConnection { _socket = ClusterConnection.Open(arguments, choice.Directory) };
    }

    /// <summary>In a cluster, a command that the monitors do not have goes to the active manager.</summary>
    public Task<CommandResult> SendAsync(JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var type = CommandCatalog.Monitor.Table.Find($"{command["prefix"]}") is null ? "mon-mgr" : "mon";
        return _cluster?.SendAsync(new CommandTarget(type, ""), command, input, cancellationToken)
            ?? _socket!.SendAsync(command, input, cancellationToken);
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;
}
