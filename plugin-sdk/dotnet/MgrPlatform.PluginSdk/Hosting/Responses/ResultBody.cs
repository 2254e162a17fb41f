using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.PluginSdk.Hosting.Responses;

/// <summary>The body that an IResult writes. It becomes a stream at its first write or flush, unless it is known to be short.</summary>
/// <param name="response">Its length decides that.</param>
/// <param name="whole">Gets a body that does not become a stream.</param>
internal sealed class ResultBody(HttpResponse response, Stream whole) : OneWayStream
{
    private readonly TaskCompletionSource<BodyPipe> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override bool CanWrite => true;

    /// <summary>Completes when it becomes a stream. The status and the headers are final by then.</summary>
    public Task<BodyPipe> Started => _started.Task;

    /// <summary>The result has returned, so a body that is not a stream yet is complete.</summary>
    public bool IsFinished { get; set; }

    /// <returns>Null if the body stays whole.</returns>
    public BodyPipe? Start()
    {
        if (!Started.IsCompleted && !IsFinished && whole.Length == 0 && response.ContentLength is not <= MessageBody.MaxWholeBytes)
        {
            _started.TrySetResult(new BodyPipe());
        }

        return Started.IsCompleted ? Started.Result : null;
    }

    public override void Flush() => Start();

    public override Task FlushAsync(CancellationToken cancellationToken)
    {
        Flush();
        return Task.CompletedTask;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            var writing = Start() is { } pipe ? pipe.WriteAsync(buffer, cancellationToken) : whole.WriteAsync(buffer, cancellationToken);
            await writing.ConfigureAwait(false);
        }
        catch (ModuleCallException aborted) when (Started.IsCompleted)
        {
            throw new IOException($"the response was aborted: {aborted.Message}", aborted);
        }
    }
}
