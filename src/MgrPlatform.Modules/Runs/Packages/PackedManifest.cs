using System.Text.Encodings.Web;
using System.Text.Json;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>The manifest of a package: the author's, with the fields that tell other managers how to treat it.</summary>
public static class PackedManifest
{
    private const string SandboxField = "sandbox";
    private const string HeldChangesField = "held_changes";

    /// <param name="plugin">With the manifest that <paramref name="source"/> contains.</param>
    /// <param name="sdk">See <see cref="NeededSdk"/>.</param>
    public static void Write(Plugin plugin, string source, string? sdk, string target) => Write(plugin, source, target, writer =>
    {
        if (sdk is not null)
        {
            writer.WriteString(NeededSdk.Field, sdk);
        }
    });

    /// <summary>Unpacks a package, and rewrites its manifest so that it means the same in a plugin directory.</summary>
    public static void UnpackAsDirectory(PackageReader package, string folder, CancellationToken cancellationToken)
    {
        package.Unpack(folder, cancellationToken);
        var plugin = PluginCatalog.Read(folder, PluginOrigin.Package);
        if (plugin.Manifest is null)
        {
            return;
        }

        var file = FileOf(plugin);
        var records = ReadFields(file).Where(IsRecord).ToList();
        Write(plugin, file, file, writer => records.ForEach(field => field.WriteTo(writer)));
    }

    /// <summary>Whether two unpacked manifests differ only in their layout, in these records and in <c>held_changes</c>.</summary>
    internal static bool AreAlike(Plugin one, Plugin other)
    {
        var (first, second) = (ReadAuthorsFields(FileOf(one)), ReadAuthorsFields(FileOf(other)));
        return OutdatedCode.FindRefusal(one) == OutdatedCode.FindRefusal(other) && first.Count == second.Count
            && first.Zip(second, static (a, b) => a.Name == b.Name && JsonElement.DeepEquals(a.Value, b.Value)).All(static same => same);
    }

    private static void Write(Plugin plugin, string source, string target, Action<Utf8JsonWriter> writeMore)
    {
        var fields = ReadAuthorsFields(source);
        using var file = File.Create(target);
        var readable = new JsonWriterOptions { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using var writer = new Utf8JsonWriter(file, readable);
        writer.WriteStartObject();
        fields.ForEach(field => field.WriteTo(writer));

        // A package cannot rely on these defaults, which depend on the manager. A module for ceph-mgr cannot have a sandbox field.
        writer.WriteString(HeldChangesField, plugin.Manifest!.FailsHeldChanges ? "fail" : "succeed");
        if (plugin.Manifest.IsConfinedByDefault)
        {
            writer.WriteStartObject(SandboxField);
            writer.WriteEndObject();
        }
        else if (plugin is { IsCephPlugin: false, Manifest.Sandbox: null })
        {
            writer.WriteBoolean(SandboxField, false);
        }

        writeMore(writer);
        writer.WriteEndObject();
    }

    private static string FileOf(Plugin plugin) => Path.Combine(plugin.Folder, PluginManifest.FileName);

    private static bool IsRecord(JsonProperty field) =>
        field.Name is OutdatedCode.LevelField or OutdatedCode.SchemaField or NeededSdk.Field;

    private static List<JsonProperty> ReadAuthorsFields(string path)
    {
        var fields = ReadFields(path).Where(static field => !IsRecord(field) && field.Name != HeldChangesField).ToList();

        // In a package, false means the same as no field. Of a repeated key, the last value counts.
        if (fields.FindLastIndex(static field => field.Name == SandboxField) is >= 0 and var last
            && fields[last].Value.ValueKind == JsonValueKind.False)
        {
            fields.RemoveAll(static field => field.Name == SandboxField);
        }

        return fields;
    }

    private static JsonElement.ObjectEnumerator ReadFields(string path)
    {
        var lenient = new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };
        return JsonElement.Parse(File.ReadAllText(path), lenient).EnumerateObject();
    }
}
