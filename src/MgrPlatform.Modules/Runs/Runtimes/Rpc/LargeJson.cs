using System.Buffers;
using System.Text.Json;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>Parses a runner's message without leaving a buffer of its size behind.</summary>
internal static class LargeJson
{
    /// <summary>Up to this length, <see cref="JsonDocument"/> starts with an index of at most 1 MiB.</summary>
    private const int MaxSmallLength = 4 * 1024 * 1024;

    private const int IndexRowBytes = 12;

    public static JsonDocument Parse(ReadOnlyMemory<byte> json)
    {
        var document = JsonDocument.Parse(json);
        if (json.Length > MaxSmallLength)
        {
            // The parser has rented an index as long as the text, and returned it to the shared pool, which keeps one for each thread.
            // Renting it again on this thread, and never returning it, lets it be collected.
            _ = ArrayPool<byte>.Shared.Rent(json.Length + IndexRowBytes);
        }

        return document;
    }
}
