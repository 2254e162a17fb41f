using System.Collections.Concurrent;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary>Answers a few words: echo, bulk, value, refuse, shape (wants a number), break, and hold, which waits for the test.</summary>
internal sealed class ScriptedHandler : IRpcHandler
{
    public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<(string Method, JsonElement Parameters)> Notified { get; } = new();

    /// <summary>The parameters of the calls that wait for <see cref="Release"/>.</summary>
    public ConcurrentQueue<JsonElement> Started { get; } = new();

    public ConcurrentQueue<string> Discarded { get; } = new();

    public void OnDiscarded(string reason) => Discarded.Enqueue(reason);

    public async ValueTask<RpcReply> CallAsync(string method, JsonElement parameters, CancellationToken cancellationToken)
    {
        switch (method)
        {
            case "echo":
                var text = parameters.GetProperty("text").GetString();
                return new RpcReply(writer => writer.WriteString("text", text));
            case "bulk":
                return new RpcReply(static writer => writer.WriteString("text", new string('x', 100_000)));
            case "value":
                return RpcReply.OfLargeValue("value", System.Text.Encoding.UTF8.GetBytes($"\"{new string('x', 5000)}\""));
            case "shape":
                var number = CallParameters.Required(parameters, "number").GetInt32();
                return new RpcReply(writer => writer.WriteNumber("number", number));
            case "refuse":
                throw new ModuleCallException(-Errno.AccessDenied, "not you", "line 1");
            case "break":
                throw new IOException("no space left");
            case "bug":
                throw new InvalidOperationException("no map");
            case "hold" or "remote":
                Started.Enqueue(parameters);
                await Release.Task.WaitAsync(cancellationToken);
                return default;
            default:
                throw new ModuleCallException(-Errno.NotImplemented, $"the host does not know {method}");
        }
    }

    public void Notify(string method, JsonElement parameters)
    {
        if (method == "log")
        {
            _ = parameters.GetProperty("lines");
        }

        Notified.Enqueue((method, parameters));
    }
}
