using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.PluginSdk.Hosting.Mounts;
using MgrPlatform.PluginSdk.Runner.Profiling;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>
/// One connection, one module: says hello, loads the plugin, and hands the host's requests to it until the connection ends.
/// </summary>
internal sealed partial class RunnerProcess : IDisposable
{
    private const int DefaultConcurrency = 64;
    private const int MaxWaitingCommands = 4096;
    private static readonly TimeSpan ExitLimit = TimeSpan.FromMilliseconds(800);

    // Only the response of a route that was this fast waits for others, because the requests behind a slow one may be slow too.
    private static readonly TimeSpan FastRoute = TimeSpan.FromMilliseconds(0.5);

    // The response to 'shutdown' may be queued behind another thread's message. A host that gives up earlier closes the connection.
    private static readonly TimeSpan LastResponseLimit = TimeSpan.FromSeconds(30);

    private readonly RunnerSettings _settings;
    private readonly Connection _connection;
    private readonly ConcurrentDictionary<long, CancellationTokenSource> _running = new();
    private readonly List<(string Method, JsonElement Parameters)> _beforeInstance = []; // Changes pushed while the assembly loads.
    private SemaphoreSlim _commandSlots = new(DefaultConcurrency);
    private int _waitingCommands;
    private ModuleInstance? _instance;
    private PluginCode? _code;
    private ProfileRequests? _profiles;
    private Assembly? _typeScope;

    private RunnerProcess(RunnerSettings settings, Connection connection)
    {
        _settings = settings;
        _connection = connection;
    }

    /// <param name="hangUp">Ends the connection from this side.</param>
    public static int Run(RunnerSettings settings, CancellationToken hangUp = default)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.SendBufferSize = BodyPipe.WindowBytes; // With the default size, each part of a stream takes several writes and wake-ups.
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(settings.SocketPath));
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            Console.Error.WriteLine($"cannot connect to the manager at {settings.SocketPath}: {error.Message}. Is it running?");
            return 1;
        }

        IdleMemory.IsRunnerProcess = true;
        using var connection = new Connection(socket);
        using var runner = new RunnerProcess(settings, connection);
        using var hanging = hangUp.Register(connection.HangUp);
        return runner.Run();
    }

    public void Dispose() => _commandSlots.Dispose();

    private int Run()
    {
        var hello = HelloAsync();
        var code = 0;
        try
        {
            _connection.Read(OnRequest, OnNotification);
        }
        catch (InvalidDataException error)
        {
            Console.Error.WriteLine(error.Message);
            code = 1;
        }

        // A refusal and the end of the connection come together: the refusal is still being told on another thread.
        code = hello.Wait(ExitLimit) && hello.Result ? code : 1;
        if (!_settings.IsShared)
        {
            return Leave(code);
        }

        // The process goes on: the module is asked to let go of all, and its code is unloaded when it has.
        Task.WaitAny([Task.Run(EndModuleAsync)], ExitLimit / 2);
        _code?.Unload();
        return code;
    }

    private async Task EndModuleAsync()
    {
        _running.Values.ToList().ForEach(Cancel);
        if (Interlocked.Exchange(ref _instance, null) is { } instance)
        {
            await instance.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Ends the process; what of the module hangs on the way out is cut off.</summary>
    private static int Leave(int code)
    {
        new Thread(() =>
        {
            Thread.Sleep(ExitLimit);
            ExitImmediately(code);
        }) { IsBackground = true, Name = "exit" }.Start();
        Environment.Exit(code);
        return code;
    }

    /// <summary>Runs no exit handlers. Unlike a signal, it keeps the exit code of a process that was merely slow.</summary>
    [LibraryImport("libc", EntryPoint = "_exit")]
    private static partial void ExitImmediately(int code);

    private async Task<bool> HelloAsync()
    {
        var version = typeof(MgrModule).Assembly.GetName().Version!;
        try
        {
            await _connection.CallAsync(
                "hello",
                new JsonObject
                {
                    ["token"] = _settings.Token,
                    ["protocol"] = new JsonObject { ["min"] = 1, ["max"] = 1 },
                    ["sdk"] = $"dotnet/{version.ToString(3)}",
                    ["language"] = "dotnet",
                    ["module"] = _settings.Module,
                    ["pid"] = Environment.ProcessId,
                    ["message_files"] = true,
                    ["frames"] = true,
                },
                CancellationToken.None).ConfigureAwait(false);
            return true;
        }
        catch (ModuleCallException refused)
        {
            Console.Error.WriteLine($"the manager refused this runner: {refused.Message}");
            return false;
        }
    }

    private void OnNotification(string method, JsonElement parameters)
    {
        if (method == "cancel")
        {
            _profiles?.Cancel(Replies.Integer(parameters, "id"));
            if (_running.TryGetValue(Replies.Integer(parameters, "id"), out var running))
            {
                ThreadPool.QueueUserWorkItem(static source => Cancel(source), running, preferLocal: false);
            }

            return;
        }

        using var scope = EnterTypeScope();
        lock (_beforeInstance)
        {
            if (_instance is { } instance)
            {
                instance.HandleNotification(method, parameters);
            }
            else
            {
                _beforeInstance.Add((method, parameters));
            }
        }
    }

    private static void Cancel(CancellationTokenSource running)
    {
        try
        {
            running.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // It was answered in the meantime.
        }
        catch (AggregateException error)
        {
            Console.Error.WriteLine($"cancelling a request: {error.InnerException?.Message}");
        }
    }

    private void OnRequest(long id, string method, JsonElement parameters, MessageBody? body)
    {
        if (method == "profile")
        {
            (_profiles ??= new ProfileRequests(_connection)).Start(id, parameters);
            return;
        }

        var cancellation = new CancellationTokenSource();
        _running[id] = cancellation;
        if (MountTable.IsRequest(method, parameters))
        {
            // The mount itself switches to the thread pool before it runs the module's code. A second switch would double that cost.
            _ = ReplyAsync(id, method, parameters, body, cancellation);
            return;
        }

        ThreadPool.QueueUserWorkItem(
            static request => _ = request.Runner.ReplyAsync(request.Id, request.Method, request.Parameters, request.Body, request.Cancel),
            (Runner: this, Id: id, Method: method, Parameters: parameters, Body: body, Cancel: cancellation),
            preferLocal: false);
    }

    private async Task ReplyAsync(long id, string method, JsonElement parameters, MessageBody? body, CancellationTokenSource cancellation)
    {
        var bodies = body is null ? null : new RouteBodies(body);
        try
        {
            using var scope = EnterTypeScope();
            var result = method switch
            {
                "initialize" => await InitializeAsync(parameters, cancellation.Token).ConfigureAwait(false),
                "command" => await InSlotAsync(method, parameters, bodies, cancellation.Token).ConfigureAwait(false),

                // A route that takes a stream has no deadline, and needs no slot. The host limits the requests of a mount.
                "route" when parameters.TryGetProperty("deadline_ms", out _) && !MountTable.IsRequest(method, parameters) =>
                    await InSlotAsync(method, parameters, bodies, cancellation.Token).ConfigureAwait(false),
                "shutdown" => await ShutdownAsync(parameters, cancellation.Token).ConfigureAwait(false),
                _ => await Instance().HandleAsync(method, parameters, bodies, cancellation.Token).ConfigureAwait(false),
            };
            if (result is null)
            {
                _connection.Fail(id, -32601, $"this runner has no method '{method}'", null);
            }
            else if (bodies?.Response is { } response)
            {
                _connection.Reply(id, result, response, mayWait: Stopwatch.GetElapsedTime(bodies.Began) < FastRoute);
            }
            else
            {
                _connection.Reply(Message.Result(id, result));
            }
        }
        catch (ModuleCallException error)
        {
            _connection.Fail(id, -32000, error.Message, ErrorData(error));
        }
        catch (Exception error)
        {
            // For example a result that cannot be serialized. Without a response the host would kill the module as hung.
            _connection.Fail(id, -32000, $"cannot respond to {method}: {error.Message}", null);
        }
        finally
        {
            _running.TryRemove(id, out _);
            cancellation.Dispose();
        }

        if (method == "shutdown")
        {
            _connection.WaitUntilSent(LastResponseLimit);
            _connection.HangUp(); // The reading thread leaves.
        }
    }

    private static JsonObject ErrorData(ModuleCallException error)
    {
        var data = new JsonObject { ["errno"] = error.Errno };
        if (error.Traceback is not null)
        {
            data["traceback"] = error.Traceback;
        }

        if (error.File is not null)
        {
            data["file"] = error.File;
            data["line"] = error.Line;
        }

        return data;
    }

    private async ValueTask<JsonObject?> InitializeAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        var limits = Replies.Member(parameters, "limits") ?? default;
        if (Replies.Integer(limits, "message_bytes") is > 0 and <= int.MaxValue / 4 and var messageBytes)
        {
            _connection.MessageBytes = (int)messageBytes;
        }

        _connection.MessageFolder = Replies.Text(parameters, "message_dir");
        if (Replies.Integer(limits, "concurrency") is > 0 and <= 1024 and var concurrency)
        {
            _commandSlots = new SemaphoreSlim((int)concurrency);
        }

        var assembly = LoadPlugin(Replies.Text(parameters, "entry"));
        var hasOwnContext = AssemblyLoadContext.GetLoadContext(assembly) != AssemblyLoadContext.Default;
        _typeScope = hasOwnContext ? assembly : null;
        using var scope = EnterTypeScope();
        var instance = ModuleInstance.Create(assembly, _connection);
        lock (_beforeInstance)
        {
            _beforeInstance.ForEach(change => instance.HandleNotification(change.Method, change.Parameters));
            _beforeInstance.Clear();
            Volatile.Write(ref _instance, instance);
        }

        return await instance.HandleAsync("initialize", parameters, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lets the framework find a type of the plugin by its name, as it does for a <c>[TypeConverter]</c>.</summary>
    private AssemblyLoadContext.ContextualReflectionScope EnterTypeScope() =>
        _typeScope is null ? default : AssemblyLoadContext.EnterContextualReflection(_typeScope);

    private Assembly LoadPlugin(string? entry)
    {
        var path = Path.GetFullPath(Path.Combine(_settings.PluginPath, entry ?? _settings.Module + ".dll"));
        if (!File.Exists(path))
        {
            throw new ModuleCallException(
                -ErrorCode.NotFound, $"{path} does not exist; build the plugin, or name its assembly as \"entry\" in plugin.json");
        }

        try
        {
            return (_code = new PluginCode(path, isUnloadable: _settings.IsShared)).Assembly;
        }
        catch (Exception error) when (error is BadImageFormatException or FileLoadException or IOException or InvalidOperationException)
        {
            throw new ModuleCallException(
                -ErrorCode.Invalid, $"{path} is not a .NET assembly that this runner can load: {error.Message}", error.ToString());
        }
    }

    /// <summary>Commands and routes share the module's concurrency limit.</summary>
    private async ValueTask<JsonObject?> InSlotAsync(
        string method, JsonElement parameters, RouteBodies? bodies, CancellationToken cancellationToken)
    {
        if (Interlocked.Increment(ref _waitingCommands) > MaxWaitingCommands)
        {
            Interlocked.Decrement(ref _waitingCommands);
            throw new ModuleCallException(-ErrorCode.TryAgain, "too many commands are queued for this module; try again later");
        }

        var slots = _commandSlots;
        try
        {
            await slots.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (method == "route")
        {
            throw new ModuleCallException(-ErrorCode.Canceled, "the request was cancelled while it was queued");
        }
        catch (OperationCanceledException)
        {
            return new JsonObject
            {
                ["retval"] = -ErrorCode.Canceled, ["stdout"] = "", ["stderr"] = "the command was cancelled while it was queued"
            };
        }
        finally
        {
            Interlocked.Decrement(ref _waitingCommands);
        }

        try
        {
            return await Instance().HandleAsync(method, parameters, bodies, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            slots.Release();
        }
    }

    private async ValueTask<JsonObject?> ShutdownAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _instance) is not { } instance)
        {
            return [];
        }

        try
        {
            return await instance.HandleAsync("shutdown", parameters, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await instance.DisposeAsync().ConfigureAwait(false);
        }
    }

    private ModuleInstance Instance() => Volatile.Read(ref _instance)
        ?? throw new ModuleCallException(-ErrorCode.Invalid, "initialize must come first");
}
