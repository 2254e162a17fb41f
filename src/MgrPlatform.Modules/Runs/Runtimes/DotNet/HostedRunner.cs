using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.PluginSdk.Runner;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>
/// A module inside the host, in a collectible load context. A context that fails to unload is reported by name.
/// docs/reference/runtimes.md lists the faults that it cannot isolate (stack overflow, exit, memory use).
/// </summary>
internal sealed class HostedRunner : IRunner, IHostChannel, IBodyChannel
{
    private const int UnloadChecks = 20;
    private static readonly TimeSpan UnloadCheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly RunnerStart _start;
    private readonly Action<string> _reportLeak;
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PluginCode? _code;
    private ModuleInstance? _instance;

    private HostedRunner(RunnerStart start, Action<string> reportLeak)
    {
        _start = start;
        _reportLeak = reportLeak;
    }

    public int? ProcessId => null;

    public IReadOnlyList<int> Processes => [Environment.ProcessId];

    public string Engine => "dotnet";

    public Task<string> Ended => _ended.Task;

    public static HostedRunner Load(RunnerStart start, string assembly, Action<string> reportLeak)
    {
        var runner = new HostedRunner(start, reportLeak);
        try
        {
            runner._code = new PluginCode(assembly, isUnloadable: true);
            runner._instance = ModuleInstance.Create(runner._code.Assembly, runner);
            return runner;
        }
        catch (Exception error) when (error is ModuleCallException or BadImageFormatException or IOException or InvalidOperationException)
        {
            runner._code?.Unload();
            throw new RunnerStartException(error.Message, isPermanent: true);
        }
    }

    public bool TakesStreams => true;

    public RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters) => Begin(method, writeParameters, bodies: null);

    RunnerCall IRunner.Begin(string method, Action<Utf8JsonWriter> writeParameters, MessageBody body) =>
        Begin(method, writeParameters, new RouteBodies(body));

    private RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters, RouteBodies? bodies)
    {
        var instance = _instance;
        if (instance is null || _ended.Task.IsCompleted)
        {
            var failure = Task.FromException<JsonElement>(new Rpc.RpcException("it has stopped"));
            return new RunnerCall(failure, static () => { }) { IsUnsent = true };
        }

        var parameters = Parse(writer =>
        {
            writer.WriteStartObject();
            writeParameters(writer);
            writer.WriteEndObject();
        });
        var cancel = new CancellationTokenSource(); // Not disposed: it has no timer, and may be cancelled after the answer.
        // Run on the thread pool, so that a CPU-bound module does not block the caller's thread.
        return new RunnerCall(Task.Run(() => HandleAsync(instance, method, parameters, bodies, cancel.Token)), cancel.Cancel)
        {
            ReadBody = () => bodies?.Response,
        };
    }

    public void Notify(string method, Action<Utf8JsonWriter> writeParameters) =>
        _instance?.HandleNotification(method, Parse(writer =>
        {
            writer.WriteStartObject();
            writeParameters(writer);
            writer.WriteEndObject();
        }));

    public void Kill(string reason) => _ended.TrySetResult(reason); // In-process code cannot be killed; Dispose asks it to stop.

    public async ValueTask DisposeAsync()
    {
        _ended.TrySetResult("");
        if (_code is null)
        {
            return;
        }

        await EndInstanceAsync();
        var context = Unload();
        await CheckUnloadedAsync(context);
    }

    /// <summary>This is a separate method, because local variables in the caller would keep the load context alive.</summary>
    private async Task EndInstanceAsync()
    {
        try
        {
            if (Interlocked.Exchange(ref _instance, null) is { } instance)
            {
                await instance.DisposeAsync().AsTask().WaitAsync(_start.Plugin.Limits.ShutdownTimeout);
            }
        }
        catch (TimeoutException)
        {
            // It keeps running, and the unload check reports it.
        }
    }

    async ValueTask<JsonElement> IHostChannel.CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        var given = Parse(writer => parameters.WriteTo(writer));
        try
        {
            var result = await _start.Calls.CallAsync(method, given, cancellationToken);
            return Parse(WithDescriptorNumber(result).WriteTo);
        }
        finally
        {
            _start.Calls.OnResponseSent(method, given); // The SDK holds a notification back until the caller has the result.
        }
    }

    async ValueTask<(JsonElement Result, MessageBody Body)> IBodyChannel.CallAsync(
        string method, JsonObject parameters, MessageBody body, CancellationToken cancellationToken)
    {
        var result = await _start.Calls.CallAsync(method, Parse(writer => parameters.WriteTo(writer)), body, cancellationToken);

        // The response may have arrived on the thread that reads another module's connection.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return (Parse(result.WriteTo), result.Body!);
    }

    void IHostChannel.Notify(string method, JsonObject parameters) =>
        _start.Calls.Notify(method, Parse(writer => parameters.WriteTo(writer)));

    /// <summary>Within one process, the SDK copies a descriptor by its number.</summary>
    private static Rpc.RpcReply WithDescriptorNumber(Rpc.RpcReply reply) => reply.Descriptor is not { } descriptor
        ? reply
        : new Rpc.RpcReply(reply.Write + (writer => writer.WriteNumber("descriptor", descriptor.DangerousGetHandle())));

    private static JsonElement Parse(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>(256);
        using (var writer = JsonBytes.Writer(buffer))
        {
            write(writer);
        }

        var reader = new Utf8JsonReader(buffer.WrittenSpan);
        try
        {
            return JsonElement.ParseValue(ref reader);
        }
        catch (JsonException)
        {
            throw new ModuleCallException(-Errno.Invalid, DeepMessage.Problem);
        }
    }

    private static async Task<JsonElement> HandleAsync(
        ModuleInstance instance, string method, JsonElement parameters, RouteBodies? bodies, CancellationToken cancellationToken)
    {
        var result = await instance.HandleAsync(method, parameters, bodies, cancellationToken)
            ?? throw new ModuleCallException(-38, $"the module does not implement {method}");
        return Parse(writer => result.WriteTo(writer));
    }

    /// <summary>Not inlined, so that no frame of the caller holds the context.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference Unload()
    {
        var weak = _code!.Unload();
        _code = null;
        return weak;
    }

    private async Task CheckUnloadedAsync(WeakReference context)
    {
        await Task.Yield(); // Leave the current stack, which may contain the module's frames.
        for (var check = 0; check < UnloadChecks && context.IsAlive; check++)
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
            if (context.IsAlive)
            {
                await Task.Delay(UnloadCheckInterval);
            }
        }

        if (context.IsAlive)
        {
            _reportLeak(
                $"module '{_start.Plugin.Name}', run {_start.Run}: its code could not be unloaded; "
                    + "a thread, a timer, a static event or a library's static cache still references it");
        }
    }
}
