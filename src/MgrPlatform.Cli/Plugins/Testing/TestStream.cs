using System.IO.Pipelines;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>A response's body that a test reads piece by piece. After a read has failed, all later ones fail too.</summary>
internal sealed class TestStream : IAsyncDisposable
{
    private const int ChunkBytes = 1 << 20;

    // A waiting read blocks the test's other calls, so nothing that the test does can end that wait.
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _closed = new();
    private readonly Stream _received;
    private readonly Task _receiving;
    private IAsyncEnumerator<SseItem<string>>? _events;
    private CommandException? _failure;

    /// <summary>Begins to read at once, as <c>rest</c> does, because a module's generator starts only then.</summary>
    public TestStream(Stream body)
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: ChunkBytes, resumeWriterThreshold: ChunkBytes / 2));
        _received = pipe.Reader.AsStream();
        _receiving = ReceiveAsync(body, pipe.Writer, _closed.Token);
    }

    /// <returns>The bytes that have arrived, in base64, or null at the end.</returns>
    public async Task<JsonNode?> ReadAsync(CancellationToken cancellationToken)
    {
        var chunk = new byte[ChunkBytes];
        var length = await WaitAsync(() => _received.ReadAsync(chunk, _closed.Token), cancellationToken);
        return length > 0 ? Convert.ToBase64String(chunk, 0, length) : null;
    }

    /// <returns>Null at the end.</returns>
    public async Task<JsonNode?> ReadEventAsync(CancellationToken cancellationToken)
    {
        var events = _events ??= SseParser.Create(_received).EnumerateAsync(_closed.Token).GetAsyncEnumerator(CancellationToken.None);
        return await WaitAsync(events.MoveNextAsync, cancellationToken)
            ? new JsonObject { ["event"] = events.Current.EventType, ["data"] = events.Current.Data, ["id"] = events.Current.EventId }
            : null;
    }

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await _receiving;
        _closed.Dispose();
    }

    private static async Task ReceiveAsync(Stream body, PipeWriter writer, CancellationToken cancellationToken)
    {
        try
        {
            await using (body)
            {
                await body.CopyToAsync(writer.AsStream(), cancellationToken);
            }

            await writer.CompleteAsync();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            await writer.CompleteAsync(error);
        }
    }

    private async Task<T> WaitAsync<T>(Func<ValueTask<T>> read, CancellationToken cancellationToken)
    {
        try
        {
            return _failure is null ? await read().AsTask().WaitAsync(ReadTimeout, cancellationToken) : throw _failure;
        }
        catch (IOException aborted)
        {
            throw _failure = new CommandException(Errno.InputOutput, aborted.Message);
        }
        catch (TimeoutException)
        {
            throw _failure = new CommandException(Errno.TimedOut, $"nothing arrived on the stream within {ReadTimeout.TotalSeconds:0} s");
        }
    }
}
