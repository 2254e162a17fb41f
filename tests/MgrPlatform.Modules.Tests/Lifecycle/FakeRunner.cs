using System.Text.Json;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Runtimes.Sampling;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Tests.Lifecycle;

/// <summary>A run that answers when, and what, the test says.</summary>
internal sealed class FakeRunner : IRunner
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Call> _calls = [];

    public int? ProcessId => null;

    public bool QueuesRoutes { get; init; }

    public bool TakesStreams { get; init; }

    public RunSampler? Sampler { get; set; }

    RunSampler? IRunner.Sampler => Sampler;

    public Task<string> Ended => _ended.Task;

    /// <summary>Answers calls as they come; without it they wait for the test.</summary>
    public Action<Call>? Script { get; set; }

    public IReadOnlyList<Call> Calls
    {
        get
        {
            lock (_lock)
            {
                return [.. _calls];
            }
        }
    }

    public RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters) => Begin(method, writeParameters, body: null);

    RunnerCall IRunner.Begin(string method, Action<Utf8JsonWriter> writeParameters, MessageBody body) =>
        TakesStreams ? Begin(method, writeParameters, body) : Begin(method, JsonBodies.Add(writeParameters, body));

    private RunnerCall Begin(string method, Action<Utf8JsonWriter> writeParameters, MessageBody? body)
    {
        using var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            writer.WriteStartObject();
            writeParameters(writer);
            writer.WriteEndObject();
        }

        var call = new Call(method, JsonElement.Parse(buffer.ToArray())) { Body = body };
        lock (_lock)
        {
            _calls.Add(call);
        }

        var hasEnded = _ended.Task.IsCompletedSuccessfully;
        if (hasEnded)
        {
            call.Fail(new RpcException(_ended.Task.Result));
        }

        Script?.Invoke(call);
        return new RunnerCall(call.Task, () => call.IsCancelled = true) { IsUnsent = hasEnded, ReadBody = () => call.ReplyBody };
    }

    public void Notify(string method, Action<Utf8JsonWriter> writeParameters)
    {
    }

    public void Kill(string reason)
    {
        if (_ended.TrySetResult(reason))
        {
            foreach (var call in Calls)
            {
                call.Fail(new RpcException(reason));
            }
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    internal sealed class Call(string method, JsonElement parameters)
    {
        // Synchronous: when Answer returns, what waited has gone on.
        private readonly TaskCompletionSource<JsonElement> _reply = new();

        public string Method { get; } = method;

        public JsonElement Parameters { get; } = parameters;

        public bool IsCancelled { get; set; }

        public Task<JsonElement> Task => _reply.Task;

        public void Reply(string json) => _reply.TrySetResult(JsonElement.Parse(json));

        public MessageBody? Body { get; init; }

        public MessageBody? ReplyBody { get; private set; }

        public void Reply(string json, MessageBody body)
        {
            ReplyBody = body;
            Reply(json);
        }

        public void Fail(Exception error) => _reply.TrySetException(error);
    }
}
