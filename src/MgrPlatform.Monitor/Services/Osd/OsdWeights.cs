using System.Globalization;
using System.Text.Json;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Parses the argument of <c>osd reweightn</c>.</summary>
internal static class OsdWeights
{
    /// <summary>
    /// Parses a JSON object that maps OSD IDs to 16.16 fixed-point weights, given as numbers or strings. Returns null if it is
    /// malformed.
    /// </summary>
    public static SortedDictionary<int, uint>? Read(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text.Replace('\'', '"')); // Managers write single quotes.
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                return null;
            }

            SortedDictionary<int, uint> weights = [];
            foreach (var member in document.RootElement.EnumerateObject())
            {
                var digits = member.Value.ValueKind == JsonValueKind.String ? member.Value.GetString() : member.Value.GetRawText();
                if (!uint.TryParse(digits, CultureInfo.InvariantCulture, out var weight))
                {
                    return null;
                }

                weights[OsdArguments.Id(member.Name)] = weight;
            }

            return weights;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
