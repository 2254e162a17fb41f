using System.Text.Json;

namespace MgrPlatform.Modules.Runs.Runtimes.Confined;

/// <summary>The Ceph options that a sandboxed module cannot read. Ceph does not mark them, so they are recognized by name.</summary>
internal static class CephSecrets
{
    public static bool IsSecret(string option) => SecretClassifier.IsSecret(NormalizeName(option));

    /// <summary>Ceph treats spaces and dashes in an option's name as underscores.</summary>
    public static string NormalizeName(string option) =>
        string.Join('_', option.Split([' ', '\t', '\n', '\r', '\v', '\f', '-', '_'], StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Writes the document <c>config</c> with empty values for the secret options.</summary>
    public static void WriteWithout(Utf8JsonWriter writer, JsonElement options)
    {
        writer.WriteStartObject();
        foreach (var option in options.EnumerateObject())
        {
            if (IsSecret(option.Name))
            {
                writer.WriteString(option.Name, "");
            }
            else
            {
                option.WriteTo(writer);
            }
        }

        writer.WriteEndObject();
    }
}
