using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>Takes the place of Kestrel in a mounted application. Its requests come from the host. Thread-safe.</summary>
internal sealed class MountServer(ILogger log) : IServer
{
    private readonly Lock _lock = new();
    private readonly HashSet<MountRequest> _running = []; // The host limits their number.
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Func<MountRequest, Task>? _process; // Null unless the server is running.

    public IFeatureCollection Features { get; } = new FeatureCollection();

    /// <summary>False until the method of the mount has returned.</summary>
    public bool MayStart { get; set; }

    public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        if (!MayStart)
        {
            throw new InvalidOperationException("a method with [ModuleMount] must return its application; remove the call of Run or Start");
        }

        lock (_lock)
        {
            _process = request => request.ProcessAsync(application);
        }

        return Task.CompletedTask;
    }

    /// <returns>The result of <c>route</c> and its body, or null if the server has stopped.</returns>
    public Task<(JsonObject Result, MessageBody Body)>? TryHandle(
        JsonElement parameters, RouteBodies bodies, CancellationToken cancellationToken)
    {
        var request = new MountRequest(parameters, bodies, log, cancellationToken);
        Func<MountRequest, Task>? process;
        lock (_lock)
        {
            if ((process = _process) is null)
            {
                return null;
            }

            _running.Add(request);
        }

        // On another thread, because a handler that flushes and then blocks must not hold back the start of its response.
        ThreadPool.QueueUserWorkItem(
            static state => _ = state.Server.RunAsync(state.Request, state.Process),
            (Server: this, Request: request, Process: process),
            preferLocal: false);
        return request.Response;
    }

    /// <summary>Waits for the handlers, including those that go on after their response. The token aborts their requests.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _process = null;
            if (_running.Count == 0)
            {
                return;
            }
        }

        await _drained.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<MountRequest> unfinished;
        lock (_lock)
        {
            unfinished = [.. _running];
        }

        unfinished.ForEach(static request => request.Abort(new(-ErrorCode.TryAgain, "the module's application is stopping; try again")));
    }

    public void Dispose()
    {
        // It has no resources.
    }

    private async Task RunAsync(MountRequest request, Func<MountRequest, Task> process)
    {
        try
        {
            await process(request).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _running.Remove(request);
                if (_process is null && _running.Count == 0)
                {
                    _drained.TrySetResult();
                }
            }
        }
    }
}
