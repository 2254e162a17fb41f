using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Finds the keys that occur more than once in one JSON object. The reader uses the last one and drops the others.</summary>
internal static class RepeatedKeys
{
    private const int MaxReported = 20;

    /// <returns>Paths such as <c>capabilities.documents</c> or <c>pages[0].title</c>.</returns>
    public static IEnumerable<string> Find(JsonElement root) => Find(root, "").Distinct().Take(MaxReported).Select(ModuleText.OneLine);

    public static string Explain(string path) => $"{path}: the key is repeated; merge its values into one";

    private static IEnumerable<string> Find(JsonElement value, string path) => value.ValueKind switch
    {
        JsonValueKind.Object => FindInObject(value, path.Length == 0 ? "" : $"{path}."),
        JsonValueKind.Array => value.EnumerateArray().SelectMany((item, index) => Find(item, $"{path}[{index}]")),
        _ => [],
    };

    private static IEnumerable<string> FindInObject(JsonElement value, string prefix)
    {
        foreach (var fields in value.EnumerateObject().GroupBy(NameOf))
        {
            if (fields.Count() > 1)
            {
                yield return prefix + fields.Key;
            }

            foreach (var inner in Find(fields.Last().Value, prefix + fields.Key))
            {
                yield return inner;
            }
        }
    }

    private static string NameOf(JsonProperty field)
    {
        try
        {
            return field.Name;
        }
        catch (InvalidOperationException)
        {
            // It is not valid Unicode. The search must not make the manifest of an installed package fail.
            return Encoding.UTF8.GetString(JsonMarshal.GetRawUtf8PropertyName(field));
        }
    }
}
