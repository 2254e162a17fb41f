using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using MgrPlatform.Modules.Runs.Runtimes.Sharing;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>
/// A runner that is reached over a socket. The run ends when its process exits or its connection closes, and is then cleaned up.
/// </summary>
internal sealed class ChildRunner(RunLaunch launch, string folder, MessageFiles files) : IRunner, IRpcHandler
{
    private const int Protocol = 1;
    private static readonly TimeSpan LeaveTime =
        TimeSpan.FromSeconds(1); // What the protocol grants a runner after the end of the connection.

    /// <summary>The time allowed to read what the kernel has already buffered, when the manager or the fork server is busy.</summary>
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<JsonElement> _hello = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IRunProcess? _process; // Null for a manually started runner, which is not killed and exits when the connection closes.
    private ProcessFamily? _attached;
    private RpcConnection? _connection;
    private Task _watch = Task.CompletedTask;
    private string? _killReason;
    private string _token = "";

    public int? ProcessId { get; private set; }

    public IReadOnlyList<int> Processes => _process?.Processes ?? [];

    public Task<string> Ended => _ended.Task;

    /// <summary>What <c>initialize</c> names as the file to load.</summary>
    public string? Entry => launch.Plan.Entry;

    public string Engine => IsShared && launch.Start.Plugin.Language == PluginLanguage.Python ? "python.net" : launch.Plan.Engine;

    public bool IsShared => _process is SharedTenant;

    public bool HasOwnLimits => !IsShared && !launch.Start.HasHostIsolation && !launch.Start.UsesDebugger;

    public bool TakesLargeMessages => files.IsAccepted;

    public bool SendsLargeMessages => MessageFolder is not null;

    /// <summary>What <c>initialize</c> names as the directory for the files of the runner's messages.</summary>
    public string? MessageFolder => files.IsAccepted ? files.RunnerFolder : null;

    public HeapLimit? Heap => IsShared || launch.Start.Attach || launch.Start.UsesDebugger ? null : launch.Plan.Heap;

    public bool IsBlameless => _process is SharedTenant { IsBlameless: true };

    public ProcessUsage? Usage => _process is null ? _attached?.Measure() : _process.Usage;

    public Confinement? Confinement => launch.Start.Confinement;

    public ProfilePipes? ProfilePipes { get; init; }

    public RunSampler? Sampler { get; private set; }

    private string LastOutput => launch.LastOutput;

    public void Own(IRunProcess process) => (_process, ProcessId) = (process, process.Id);

    public void RefreshProcesses() => _process?.RefreshProcesses();

    public long? PollLeftoverMessages(ProcessUsage? usage, TimeSpan now) => files.PollLeftovers(usage, now);

    /// <summary>Waits for the child's connection and hello.</summary>
    public async Task ConnectAsync(Socket listener, string token, RpcLimits limits, CancellationToken cancellationToken)
    {
        _token = token;
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var accept = _process?.Connection?.WaitAsync(waiting.Token) ?? listener.AcceptAsync(waiting.Token).AsTask();
        var exit = _process?.Exited ?? Task.Delay(Timeout.Infinite, waiting.Token);
        if (await Task.WhenAny(accept, exit) == exit && !accept.IsCompletedSuccessfully)
        {
            await waiting.CancelAsync();
            cancellationToken.ThrowIfCancellationRequested();
            await WaitForOutputAsync();
            throw new IOException(await _process!.Exited);
        }

        var socket = await accept;
        await waiting.CancelAsync();
        socket.SendBufferSize = BodyPipe.WindowBytes; // With the default size, each part of a stream takes several writes and wake-ups.
        _connection = new RpcConnection(new NetworkStream(socket, ownsSocket: true), this, limits, files);
        _connection.Start();
        var hello = await Task.WhenAny(_hello.Task, _connection.Ended).WaitAsync(cancellationToken);
        if (hello != _hello.Task)
        {
            await WaitForOutputAsync();
            throw new IOException($"it exited before connecting to the manager{Suffix(await _connection.Ended)}");
        }

        var parameters = await _hello.Task;
        if (_process is null && parameters.TryGetProperty("pid", out var pid) && pid.TryGetInt32(out var id) && id > 1)
        {
            ProcessId = id;
            _attached = new ProcessFamily(id, mark: null);
        }

        Sampler = CreateSampler(_connection);
        _watch = Task.Run(() => WatchAsync(socket), CancellationToken.None);
    }

    public bool QueuesRoutes => launch.Start.Plugin.Language == PluginLanguage.Python;

    public bool TakesStreams => _connection!.TakesFrames;

    public RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters) => Begin(method, writeParameters, body: null);

    RunnerCall IRunner.Begin(string method, Action<Utf8JsonWriter> writeParameters, MessageBody body) =>
        TakesStreams ? Begin(method, writeParameters, body) : Begin(method, JsonBodies.Add(writeParameters, body));

    private RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters, MessageBody? body)
    {
        RunnerCall Send() => Confinement is { } confinement
            ? ConfinedReplies.Check(_connection!.Begin(method, writeParameters, body), method, confinement)
            : _connection!.Begin(method, writeParameters, body);
        var call = _process is SharedTenant tenant ? tenant.Track(method, Send) : Send();
        return launch.Start.Plugin.Language switch
        {
            PluginLanguage.DotNet => call, // This runner also replies to cancelled calls.
            _ when method is "schedule" or "job" => call, // Every runner responds when the handler has ended; the next call waits.
            // A command in Python cannot be stopped. Only its reply, however late, shows that the module is free again.
            PluginLanguage.Python when method is "command" or "route" =>
                call with { Cancel = static () => { }, CancelInApplication = call.Cancel },
            _ => call with { Cancel = () => _ = CancelAsync(call) },
        };
    }

    public void Notify(string method, Action<Utf8JsonWriter> writeParameters) => _connection!.Notify(method, writeParameters);

    public bool DumpStacks() => _process?.DumpStacks() == true;

    public void Kill(string reason)
    {
        Interlocked.CompareExchange(ref _killReason, reason, null);
        _process?.Kill();
        _connection?.End(reason);
        if (_connection is null)
        {
            _ended.TrySetResult(reason);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_connection is not null)
        {
            _connection.End("");
            await _watch;
            await _connection.DisposeAsync();
        }

        await (ProfilePipes?.DisposeAsync() ?? ValueTask.CompletedTask);
        _attached?.Dispose();
        await (_process?.DisposeAsync() ?? ValueTask.CompletedTask);
        _ended.TrySetResult(_killReason ?? "");
        files.Dispose();
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Another process accessed it. The host removes the remains at its next start.
        }
    }

    async ValueTask<RpcReply> IRpcHandler.CallAsync(string method, JsonElement parameters, CancellationToken cancellationToken)
    {
        if (method == "hello")
        {
            return OnHello(parameters);
        }

        if (!_hello.Task.IsCompleted)
        {
            throw new ModuleCallException(-13, "'hello' must be the first request");
        }

        return await launch.Start.Calls.CallAsync(method, parameters, cancellationToken);
    }

    ValueTask<RpcReply> IRpcHandler.CallAsync(
        string method, JsonElement parameters, MessageBody body, CancellationToken cancellationToken) =>
        launch.Start.Calls.CallAsync(method, parameters, body, cancellationToken); // The connection takes no frame before 'hello'.

    void IRpcHandler.Notify(string method, JsonElement parameters)
    {
        if (_hello.Task.IsCompleted)
        {
            launch.Start.Calls.Notify(method, parameters);
        }
    }

    void IRpcHandler.OnResponseSent(string method, JsonElement parameters)
    {
        if (_hello.Task.IsCompleted)
        {
            launch.Start.Calls.OnResponseSent(method, parameters);
        }
    }

    void IRpcHandler.OnDiscarded(string reason) => launch.Start.Calls.OnDiscarded(reason);

    /// <summary>
    /// These runners do not reply to a cancelled call. They read in order, so a ping reply confirms all earlier messages.
    /// </summary>
    private async Task CancelAsync(RunnerCall call)
    {
        call.Cancel();
        try
        {
            await _connection!.Begin("ping", static _ => { }).Reply;
        }
        catch (Exception error) when (error is RpcException or ModuleCallException)
        {
            // Either the connection has closed, which fails every call, or the runner has rejected the ping, which also counts as a
            // reply.
        }

        call.Forget();
    }

    private RunSampler? CreateSampler(RpcConnection connection) => launch.Start switch
    {
        { Attach: true } or { UsesDebugger: true } => null, // A profile could resume a run that a debugger has paused.
        { Plugin.Language: PluginLanguage.JavaScript } => ProfilePipes is null ? null : new RunSampler(launch.Start, ProfilePipes.Begin),
        _ => new RunSampler(launch.Start, connection.Begin),
    };

    private Action<Utf8JsonWriter> OnHello(JsonElement parameters)
    {
        var token = parameters.GetProperty("token").GetString() ?? "";
        if (!CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(token), Encoding.UTF8.GetBytes(_token)))
        {
            throw new ModuleCallException(-13, "wrong MGRP_TOKEN; each start has a new token");
        }

        var range = parameters.GetProperty("protocol");
        if (range.GetProperty("min").GetInt32() > Protocol || range.GetProperty("max").GetInt32() < Protocol)
        {
            throw new ModuleCallException(-95, $"this manager uses runner protocol {Protocol}; use an SDK that supports it");
        }

        if (_hello.Task.IsCompleted)
        {
            throw new ModuleCallException(-22, "'hello' was already sent");
        }

        files.IsAccepted = CallParameters.Flag(parameters, "message_files");
        _connection!.TakesFrames = CallParameters.Flag(parameters, "frames");
        _hello.TrySetResult(parameters);
        return static writer => writer.WriteNumber("protocol", Protocol);
    }

    /// <summary>Waits until the connection closes or the process exits, and then ensures that both are gone.</summary>
    private async Task WatchAsync(Socket socket)
    {
        await Task.WhenAny(_connection!.Ended, _process?.Exited ?? _connection.Ended);
        await (_process?.Exited ?? Task.CompletedTask).CompletesWithinAsync(LeaveTime);
        if (_process is OwnProcess { Exited.IsCompleted: false, IsDead: true })
        {
            await _process.Exited.CompletesWithinAsync(CatchUpTimeout);
        }

        var exit = _process?.Exited is { IsCompleted: true } exited ? await exited : "it closed its connection";
        _process?.Kill();
        await ReadRestAsync(socket);
        _connection.End("");
        await WaitForOutputAsync();
        var said = await _connection.Ended;
        _ended.TrySetResult(_killReason ?? (said.Length > 0 && !IsBlameless ? said : exit) + LastOutput);
    }

    /// <summary>What the runner sent just before it exited may still be unread, such as its state for a reload.</summary>
    private async Task ReadRestAsync(Socket socket)
    {
        if (await _connection!.Ended.CompletesWithinAsync(LeaveTime))
        {
            return;
        }

        try
        {
            socket.Shutdown(SocketShutdown.Receive); // A grandchild may keep it open. The reader gets what is queued, then the end.
        }
        catch (SocketException)
        {
            // The socket is already disconnected, which the reader also detects.
        }

        await _connection.Ended.CompletesWithinAsync(CatchUpTimeout);
    }

    /// <summary>Waits only briefly for the remaining output, because a grandchild may keep the pipes open.</summary>
    private Task<bool> WaitForOutputAsync() => (_process?.Drained ?? Task.CompletedTask).CompletesWithinAsync(LeaveTime);

    private static string Suffix(string reason) => reason.Length == 0 ? "" : $": {reason}";
}
