using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>Returns the responses of routes to a test, whole or as streams that it reads with later calls.</summary>
internal sealed class TestResponses
{
    private const int MaxWholeBytes = 64 << 20;
    private const int ChunkBytes = 256 << 10;
    private const string StreamAdvice = "read it with the cluster's 'stream', or with 'CreateClient' in .NET";

    private readonly Dictionary<int, TestStream> _streams = [];
    private int _lastNumber;

    /// <param name="form"><c>text</c>, <c>bytes</c> or <c>stream</c>.</param>
    public async Task<JsonNode> DescribeAsync(ToolResponse response, string form, CancellationToken cancellationToken)
    {
        var result = new JsonObject { ["status"] = response.Status };
        if (form == "text")
        {
            using var reader = new StreamReader(await CollectAsync(response, cancellationToken));
            result["text"] = await reader.ReadToEndAsync(cancellationToken);
            return result;
        }

        result["headers"] =
            new JsonObject(response.Headers.Select(static header => KeyValuePair.Create(header.Key, (JsonNode?)header.Value)));
        if (form == "stream")
        {
            _streams[++_lastNumber] = new TestStream(response.Body);
            result["stream"] = _lastNumber;
        }
        else
        {
            using var body = await CollectAsync(response, cancellationToken);
            result["body_base64"] = Convert.ToBase64String(body.GetBuffer(), 0, (int)body.Length);
        }

        return result;
    }

    public TestStream Find(int number) => _streams.GetValueOrDefault(number) ?? throw new CommandLineException("the stream is closed");

    public ValueTask CloseAsync(int number) => _streams.Remove(number, out var stream) ? stream.DisposeAsync() : ValueTask.CompletedTask;

    private static async Task<MemoryStream> CollectAsync(ToolResponse response, CancellationToken cancellationToken)
    {
        await using var body = response.Body;
        if (!body.CanSeek && RouteHeaderRules.IsEventStream(response.Headers["content-type"]))
        {
            throw new CommandLineException($"the response is an event stream, which may never end; {StreamAdvice}");
        }

        var (collected, chunk) = (new MemoryStream(), new byte[ChunkBytes]);
        try
        {
            while (await body.ReadAsync(chunk, cancellationToken) is > 0 and var length)
            {
                if (collected.Length + length > MaxWholeBytes)
                {
                    throw new CommandException(Errno.TooLong, $"the response has more than {MaxWholeBytes >> 20} MiB; {StreamAdvice}");
                }

                collected.Write(chunk, 0, length);
            }
        }
        catch (IOException aborted)
        {
            throw new CommandException(Errno.InputOutput, aborted.Message);
        }

        collected.Position = 0;
        return collected;
    }
}
