using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tell;

/// <summary>The commands for <c>dump_ops_in_flight</c>. Their arguments may be secret, and are left out. Thread-safe.</summary>
internal sealed class CommandsInFlight(TimeProvider time)
{
    private readonly ConcurrentDictionary<long, (string Description, DateTimeOffset Started)> _open = [];
    private long _lastId;

    public Task<CommandResult> Track(CommandRequest request, Task<CommandResult> reply) =>
        reply.IsCompleted ? reply : TrackAsync($"mgr_command({request.Prefix}) of {request.Caller.Name}", reply);

    public CommandResult Reply(CommandCall call) => new(0, call.JsonAnyway(json =>
    {
        var open = _open.Values;
        json.WriteStartObject();
        json.WriteStartArray("ops");
        foreach (var (description, started) in open.OrderBy(static command => command.Started))
        {
            var age = (time.GetUtcNow() - started).TotalSeconds;
            json.WriteStartObject();
            json.WriteString("description", description);
            json.WriteString("initiated_at", UTime.From(started).ToString());
            json.WriteNumber("age", age);
            json.WriteNumber("duration", age);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteNumber("num_ops", open.Count);
        json.WriteEndObject();
    }), "");

    private async Task<CommandResult> TrackAsync(string description, Task<CommandResult> reply)
    {
        var id = Interlocked.Increment(ref _lastId);
        _open[id] = (description, time.GetUtcNow());
        try
        {
            return await reply;
        }
        finally
        {
            _open.TryRemove(id, out _);
        }
    }
}
