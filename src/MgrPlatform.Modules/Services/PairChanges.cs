using System.Text.Json;
using MgrPlatform.Modules.Options;

namespace MgrPlatform.Modules.Services;

/// <summary>Writes the parameters of the <c>options</c> and <c>store</c> notifications.</summary>
internal static class PairChanges
{
    /// <param name="changed">The keys that have changed, grouped under the module's name.</param>
    /// <param name="pairs">All current values. A changed key that is missing here was removed.</param>
    public static void Write(
        Utf8JsonWriter writer, string method, IGrouping<string, string> changed, IReadOnlyDictionary<string, string> pairs)
    {
        var prefix = $"mgr/{changed.Key}/".Length;
        var set = changed.Where(pairs.ContainsKey).Select(key => KeyValuePair.Create(key[prefix..], pairs[key])).ToList();
        writer.WriteStartObject("set");
        foreach (var (name, value) in set)
        {
            writer.WriteString(name, value);
        }

        writer.WriteEndObject();
        writer.WriteStartArray("removed");
        foreach (var key in changed.Where(key => !pairs.ContainsKey(key)))
        {
            writer.WriteStringValue(key[prefix..]);
        }

        writer.WriteEndArray();
        if (method == "options")
        {
            NormalizedOptions.Write(writer, set);
        }
    }
}
