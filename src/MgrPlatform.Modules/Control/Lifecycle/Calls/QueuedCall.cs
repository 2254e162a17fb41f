using System.Text.Json;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>A command or an HTTP request for a run. Both share its queue, its concurrency and its deadline.</summary>
/// <param name="Method">The method of the runner protocol.</param>
/// <param name="Name">What messages call it: a command's prefix, or a route's method and path.</param>
/// <param name="Write">Writes all parameters except those about time.</param>
internal sealed record QueuedCall(string Method, string Name, Action<Utf8JsonWriter> Write)
{
    // The protocol requires a number. This one exceeds the range of any runner's timer.
    private const int NoDeadline = int.MaxValue;

    public HandlerName Handler => new(Method, Name) { Requested = Requested };

    /// <inheritdoc cref="HandlerName.Requested"/>
    public string? Requested { get; init; }

    /// <summary>The body of an HTTP request.</summary>
    public MessageBody? Body { get; init; }

    /// <summary>Its route takes a stream, so it needs no place in the queue, and an idle limit applies instead of the deadline.</summary>
    public bool TakesStream { get; init; }

    /// <summary>It is for a mounted application, which has a concurrency of its own.</summary>
    public bool IsForApplication { get; init; }

    public RunnerCall SendTo(IRunner runner, TimeSpan remaining, bool isPipelined)
    {
        Action<Utf8JsonWriter> write = TakesStream ? Write : writer => WriteWithTimes(writer, remaining, isPipelined);
        var call = Body is null ? runner.Begin(Method, write) : runner.Begin(Method, write, Body);
        return IsForApplication && call.CancelInApplication is { } cancel ? call with { Cancel = cancel } : call;
    }

    private void WriteWithTimes(Utf8JsonWriter writer, TimeSpan remaining, bool isPipelined)
    {
        Write(writer);
        writer.WriteNumber(
            "deadline_ms", remaining == Timeout.InfiniteTimeSpan ? NoDeadline : (long)Math.Max(1, remaining.TotalMilliseconds));
        if (isPipelined)
        {
            writer.WriteNumber("start_within_ms", RoutePipeline.StartWithinMs);
        }
    }
}
