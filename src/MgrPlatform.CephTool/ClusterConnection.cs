using System.Net.Sockets;
using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;

namespace MgrPlatform.CephTool;

/// <summary>A connection to an admin socket: the one named on the command line, or that of a dev cluster or sidecar.</summary>
internal sealed class ClusterConnection : ICommandEndpoint
{
    private readonly AdminSocketClient _client;
    private readonly string? _leftOver;

    private ClusterConnection(string socket, string? leftOver)
    {
        _client = new AdminSocketClient(socket);
        _leftOver = leftOver;
    }

    /// <exception cref="CommandLineException">No cluster is running in the directory, or it belongs to another user.</exception>
    public static ClusterConnection Open(CephArguments arguments, ClusterDirectory? directory)
    {
        if (arguments.AdminSocket is { } socket)
        {
            return new ClusterConnection(socket, null);
        }

        var here = Environment.CurrentDirectory;
        directory ??= new ClusterDirectory(Path.Combine(here, ClusterDirectory.DefaultName));
        var path = directory.FindAdminSocket();
        var shown = directory.Shown(here);
        var file = path.StartsWith(directory.FullPath, StringComparison.Ordinal) ? Path.Combine(shown, Path.GetFileName(path)) : path;
        var start = shown == ClusterDirectory.DefaultName
            ? "start one with 'mgrp dev'"
            : $"start one with 'mgrp dev --dir {ShellWords.Quote(shown)}', or give 'mgrp sidecar' that directory";
        if (!directory.IsReadable())
        {
            throw new CommandLineException($"the cluster in {shown} belongs to another user; run mgrp as that user", ExitCode.Failure);
        }

        if (directory.IsSidecar)
        {
            var stopped = $"the sidecar in {shown} is not running; "
                + $"start it with 'mgrp sidecar --dir {ShellWords.Quote(shown)}' and the options that it had before. "
                + "If you have just started it, it may be waiting for the monitors";
            return File.Exists(path) ? new ClusterConnection(path, stopped) : throw new CommandLineException(stopped, ExitCode.Failure);
        }

        return File.Exists(path)
            ? new ClusterConnection(path, $"the cluster in {shown} is no longer running ({file} is stale); {start}")
            : throw new CommandLineException($"no cluster is running in {shown} ({file} not found); {start}", ExitCode.Failure);
    }

    /// <exception cref="CommandLineException">The daemon is unreachable or does not respond.</exception>
    public Task<CommandTable> DescribeAsync(CancellationToken cancellationToken) => ExplainAsync(_client.GetTableAsync(cancellationToken));

    /// <exception cref="CommandLineException">The daemon is unreachable or does not respond.</exception>
    public Task<CommandResult> SendAsync(JsonObject command, ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
        ExplainAsync(_client.SendAsync(command, input, cancellationToken));

    private async Task<T> ExplainAsync<T>(Task<T> exchange)
    {
        try
        {
            return await exchange;
        }
        catch (IOException error) when (error.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
            && _leftOver is not null)
        {
            throw new CommandLineException(_leftOver, ExitCode.Failure);
        }
        catch (IOException error)
        {
            throw new CommandLineException($"ceph: {error.Message}", ExitCode.Failure);
        }
    }
}
