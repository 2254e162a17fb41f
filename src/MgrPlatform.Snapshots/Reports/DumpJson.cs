using System.Text.Json;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>Parses a report or a dump within a bounded amount of memory.</summary>
internal static class DumpJson
{
    /// <summary>A token takes 12 bytes in memory, but as little as one in the file. A real PG dump of 512 MiB has fewer.</summary>
    private const int MaxTokens = 64_000_000;

    /// <exception cref="JsonException">The text is invalid.</exception>
    /// <exception cref="InvalidDataException">It is too large.</exception>
    public static JsonDocument Parse(ReadOnlyMemory<byte> text)
    {
        var reader = new Utf8JsonReader(text.Span, new JsonReaderOptions { AllowTrailingCommas = true });
        var tokens = 0;
        while (text.Length > MaxTokens && reader.Read())
        {
            if (++tokens > MaxTokens)
            {
                throw new InvalidDataException($"it has more than {MaxTokens} JSON tokens");
            }
        }

        return JsonDocument.Parse(text, new JsonDocumentOptions { AllowTrailingCommas = true });
    }
}
