using System.Text.Encodings.Web;
using System.Text.Json;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>One thing that <c>capabilities</c> in a manifest can allow.</summary>
/// <param name="Field">The field of <c>capabilities</c>, such as <c>documents</c>.</param>
/// <param name="Item">The name in that field's list, or null if the field is a flag.</param>
public sealed record CapabilityEntry(string Field, string? Item = null)
{
    /// <summary>The item as a JSON string, or <c>true</c> for a flag.</summary>
    public string Value => Item is null ? "true" : $"\"{JsonEncodedText.Encode(Item, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    /// <summary>The text for a manifest that does not have the field yet.</summary>
    public string Member => Item is null ? $"\"{Field}\": {Value}" : $"\"{Field}\": [{Value}]";

    /// <summary>How to edit this manifest. A second field of the same name would be an error.</summary>
    public string AdviseFor(PluginManifest? manifest)
    {
        if (manifest?.CapabilityFields.Contains(Field) != true)
        {
            return $"add {Member} to \"capabilities\"";
        }

        return Item is null ? $"set the field \"{Field}\" to true" : $"add {Value} to the field \"{Field}\"";
    }
}
