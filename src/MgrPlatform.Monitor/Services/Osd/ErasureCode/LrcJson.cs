using System.Text.Json;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// Parses the JSON lists of lists in the <c>lrc</c> parameters <c>layers</c> and <c>crush-steps</c>. Trailing commas are allowed,
/// because Ceph's parser accepts them and its examples have them.
/// </summary>
internal static class LrcJson
{
    private const int Depth = 4;

    public static IReadOnlyList<IReadOnlyList<JsonElement>> Lists(ErasureCodeParameters parameters, string name)
    {
        var text = parameters.Find(name) ?? throw ErasureCodeParameters.Refused($"plugin=lrc requires {name}, or k, m and l");
        var root = Parse(text) ?? throw ErasureCodeParameters.Refused($"{name}={text} is not valid JSON");
        return root.ValueKind == JsonValueKind.Array
            && root.EnumerateArray().All(static element => element.ValueKind == JsonValueKind.Array)
            ? [.. root.EnumerateArray().Select(static element => element.EnumerateArray().ToArray())]
            : throw ErasureCodeParameters.Refused($"{name}={text} must be a JSON list of lists");
    }

    public static string Text(IReadOnlyList<JsonElement> list, int place, string name) =>
        place < list.Count && list[place].ValueKind == JsonValueKind.String
            ? list[place].GetString()!
            : throw ErasureCodeParameters.Refused($"{name}: element {place + 1} of each list must be a string");

    /// <summary>Reads a count from a list. Returns 0 if the list is too short to have one.</summary>
    public static int Count(IReadOnlyList<JsonElement> list, int place, string name)
    {
        if (place >= list.Count)
        {
            return 0;
        }

        var element = list[place];
        if (element.ValueKind == JsonValueKind.Number && element.TryGetInt32(out var count) && count is >= 0 and <= ErasureCode.MaxChunks)
        {
            return count;
        }

        throw ErasureCodeParameters.Refused($"{name}: element {place + 1} of each list must be a whole number; 0 means all chunks");
    }

    /// <summary>Returns null if the text is not valid JSON.</summary>
    public static JsonElement? Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { AllowTrailingCommas = true, MaxDepth = Depth });
            return document.RootElement.Clone();
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
