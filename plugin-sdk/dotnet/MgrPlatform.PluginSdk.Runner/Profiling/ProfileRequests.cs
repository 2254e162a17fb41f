using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>Runs each <c>profile</c> request on its own thread, because the module may be blocking the whole thread pool.</summary>
internal sealed class ProfileRequests(Connection connection)
{
    private const int NotSupported = -95;

    private readonly ConcurrentDictionary<long, TaskCompletionSource> _cancellations = new();

    public void Start(long id, JsonElement parameters)
    {
        var cancellation = _cancellations[id] = new TaskCompletionSource();
        new Thread(() => Respond(id, parameters, cancellation.Task)) { IsBackground = true, Name = "profile" }.Start();
    }

    public void Cancel(long id) => _cancellations.GetValueOrDefault(id)?.TrySetResult();

    private void Respond(long id, JsonElement parameters, Task cancelled)
    {
        try
        {
            var request = ProfileRequest.Read(parameters);
            var samples = request.Kind switch
            {
                "stacks" => ThreadSampler.Stacks(request),
                "cpu" => ThreadSampler.Cpu(request, cancelled),
                _ => HeapGrowth.Measure(request, cancelled),
            };
            var response = Message.Result(id, samples.ToJson());
            connection.Reply(response.Length <= connection.MessageBytes
                ? response
                : throw new NotSupportedException("the profile is too large; use fewer seconds"));
        }
        catch (Exception error)
        {
            // An unhandled exception on this thread would terminate the module.
            connection.Fail(id, -32000, error.GetBaseException().Message, new JsonObject { ["errno"] = NotSupported });
        }
        finally
        {
            _cancellations.TryRemove(id, out _);
        }
    }
}
