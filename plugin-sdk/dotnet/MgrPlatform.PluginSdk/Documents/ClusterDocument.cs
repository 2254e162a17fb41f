using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Documents;

/// <summary>Converts documents to their types.</summary>
public static class ClusterDocument
{
    private static readonly JsonSerializerOptions Options = new() { Converters = { new ReadOnlyCollections() } };

    /// <summary>Ignores unknown keys. The property of a missing key is zero, empty or null.</summary>
    /// <typeparam name="T">The document's type.</typeparam>
    /// <param name="root">The document's content.</param>
    /// <returns>A new object on each call.</returns>
    /// <exception cref="JsonException">A value has the wrong type.</exception>
    public static T Read<T>(JsonElement root)
        where T : class, IClusterDocument =>
        root.Deserialize<T>(Options) ?? throw new JsonException($"the document {T.DocumentName} is null");
}
