using System.Text.Encodings.Web;
using System.Text.Json;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Modules.Packages;

/// <summary>The manifest of a package: the author's, with the fields that tell other managers how to treat it.</summary>
public static class PackedManifest
{
    /// <param name="sdk">See <see cref="NeededSdk"/>.</param>
    public static void Write(Plugin plugin, string source, string? sdk, string target)
    {
        using var file = File.Create(target);
        var readable = new JsonWriterOptions { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using var writer = new Utf8JsonWriter(file, readable);
        writer.WriteStartObject();
        ReadOtherFields(source).ForEach(field => field.WriteTo(writer));
        if (sdk is not null)
        {
            writer.WriteString(NeededSdk.Field, sdk);
        }

        // A manager of 0.10.0 needs a level, which for a module of ceph-mgr is the one that it gives Ceph's own modules.
        writer.WriteString(OutdatedCode.LevelField, plugin.IsCephPlugin ? "0.7" : OutdatedCode.CurrentLevel);
        writer.WriteEndObject();
    }

    /// <summary>Whether two unpacked manifests differ only in their layout and in these records.</summary>
    internal static bool AreAlike(Plugin one, Plugin other)
    {
        var first = ReadOtherFields(Path.Combine(one.Folder, PluginManifest.FileName));
        var second = ReadOtherFields(Path.Combine(other.Folder, PluginManifest.FileName));
        return OutdatedCode.FindRefusal(one) == OutdatedCode.FindRefusal(other) && first.Count == second.Count
            && first.Zip(second, static (a, b) => a.Name == b.Name && JsonElement.DeepEquals(a.Value, b.Value)).All(static same => same);
    }

    private static List<JsonProperty> ReadOtherFields(string path)
    {
        var lenient = new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };
        var fields = JsonElement.Parse(File.ReadAllText(path), lenient).EnumerateObject();
        string[] records = [OutdatedCode.LevelField, OutdatedCode.SchemaField, NeededSdk.Field];
        return [.. fields.Where(field => !records.Contains(field.Name))];
    }
}
