using System.Text.Encodings.Web;
using System.Text.Json;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Cli.Packages;

/// <summary>Writes the manifest of a package: the author's, with the level that applied.</summary>
internal static class PackedManifest
{
    public static void Write(string source, ModuleLevel level, string target)
    {
        var lenient = new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };
        using var manifest = JsonDocument.Parse(File.ReadAllText(source), lenient);
        using var file = File.Create(target);
        var readable = new JsonWriterOptions { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using var writer = new Utf8JsonWriter(file, readable);
        writer.WriteStartObject();
        writer.WriteString(level.PackedField.Name, level.PackedField.Value);
        foreach (var field in manifest.RootElement.EnumerateObject())
        {
            if (field.Name is not (ModuleLevel.Field or ModuleLevel.SchemaField))
            {
                field.WriteTo(writer);
            }
        }

        writer.WriteEndObject();
    }
}
