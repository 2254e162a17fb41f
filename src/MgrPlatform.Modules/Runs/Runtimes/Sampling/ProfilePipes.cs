using System.IO.Pipes;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Runs.Runtimes.Sampling;

/// <summary>
/// A second connection to a JavaScript runner, which does not read its socket while the module computes. It uses two named pipes,
/// because the sandbox allows only one Unix connection on older kernels. The host opens them at the first request.
/// </summary>
internal sealed class ProfilePipes(string prefix, RpcLimits limits) : IRpcHandler, IAsyncDisposable
{
    public const string Variable = "MGRP_PROFILE";

    private readonly Lock _lock = new();
    private RpcConnection? _connection;
    private bool _isClosed;

    /// <summary>The value of <see cref="Variable"/>.</summary>
    public string Prefix => prefix;

    public string Requests => prefix + ".requests";

    public string Responses => prefix + ".responses";

    /// <summary>Null if the file system refuses, which must not keep the module from running.</summary>
    public static ProfilePipes? TryCreate(string folder, RpcLimits limits)
    {
        var pipes = new ProfilePipes(Path.Combine(folder, "profile"), limits);
        return NamedPipe.TryCreate(pipes.Requests) && NamedPipe.TryCreate(pipes.Responses) ? pipes : null;
    }

    public RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters)
    {
        lock (_lock)
        {
            return _isClosed ? throw new RpcException("it has exited") : (_connection ??= Connect()).Begin(method, writeParameters);
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        return _connection?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    ValueTask<RpcReply> IRpcHandler.CallAsync(string method, JsonElement parameters, CancellationToken cancellationToken) =>
        throw new ModuleCallException(-Errno.AccessDenied, "the profile pipes accept only responses");

    void IRpcHandler.Notify(string method, JsonElement parameters)
    {
        // The protocol ignores unknown notifications.
    }

    private RpcConnection Connect()
    {
        Stream? input = null;
        try
        {
            input = NamedPipe.Open(Responses, PipeDirection.In);
            var connection = new RpcConnection(new JoinedStream(input, NamedPipe.Open(Requests, PipeDirection.Out)), this, limits);
            connection.Start();
            return connection;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            input?.Dispose();
            throw new ModuleCallException(-Errno.InputOutput, error.Message);
        }
    }
}
