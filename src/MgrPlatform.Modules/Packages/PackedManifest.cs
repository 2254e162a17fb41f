using System.Text.Encodings.Web;
using System.Text.Json;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Modules.Packages;

/// <summary>The manifest of a package: the author's, with records of the level that it names and of the SDK that it needs.</summary>
public static class PackedManifest
{
    /// <param name="level">Null if the manifest names none.</param>
    /// <param name="isLevelLast">See <see cref="ModuleLevel.MustEndManifest"/>.</param>
    /// <param name="sdk">See <see cref="NeededSdk"/>.</param>
    public static void Write(string source, (string Name, string Value)? level, bool isLevelLast, string? sdk, string target)
    {
        using var file = File.Create(target);
        var readable = new JsonWriterOptions { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using var writer = new Utf8JsonWriter(file, readable);
        writer.WriteStartObject();
        if (level is { } first && !isLevelLast)
        {
            writer.WriteString(first.Name, first.Value);
        }

        ReadOtherFields(source).ForEach(field => field.WriteTo(writer));
        if (sdk is not null)
        {
            writer.WriteString(NeededSdk.Field, sdk);
        }

        if (level is { } last && isLevelLast)
        {
            writer.WriteString(last.Name, last.Value);
        }

        writer.WriteEndObject();
    }

    /// <summary>Whether two unpacked manifests differ only in their layout and in these records.</summary>
    internal static bool AreAlike(Plugin one, Plugin other)
    {
        var first = ReadOtherFields(Path.Combine(one.Folder, PluginManifest.FileName));
        var second = ReadOtherFields(Path.Combine(other.Folder, PluginManifest.FileName));
        return one.Level.Name == other.Level.Name && first.Count == second.Count
            && first.Zip(second, static (a, b) => a.Name == b.Name && JsonElement.DeepEquals(a.Value, b.Value)).All(static same => same);
    }

    private static List<JsonProperty> ReadOtherFields(string path)
    {
        var lenient = new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };
        var fields = JsonElement.Parse(File.ReadAllText(path), lenient).EnumerateObject();
        return [.. fields.Where(static field => field.Name is not (ModuleLevel.Field or ModuleLevel.SchemaField or NeededSdk.Field))];
    }
}
