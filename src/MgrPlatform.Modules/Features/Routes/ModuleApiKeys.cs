using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>
/// The API keys for one module's routes. They are in the store of <c>rest</c>, but the host revokes them, because <c>rest</c> may not run.
/// </summary>
internal static class ModuleApiKeys
{
    private static readonly string[] Prefixes = [StoreKey.Of(RouteUrls.Server, "module-keys/"), StoreKey.Of(RouteUrls.Server, "keys-v2/")];

    /// <summary>Where the module's API keys are in the cluster's store.</summary>
    public static List<string> PlacesOf(KeySnapshot store, string module) =>
        [.. from prefix in Prefixes from key in store.Below(prefix) where ModuleOf(key.Value) == module select prefix + key.Key];

    public static async Task RevokeAsync(IClusterStore store, string module, CancellationToken cancellationToken)
    {
        foreach (var place in PlacesOf(store.Store, module))
        {
            await store.SetStoreAsync(place, null, cancellationToken);
        }
    }

    /// <returns>Null for a key that is not for one module, and for a damaged record, which <c>rest</c> refuses.</returns>
    private static string? ModuleOf(string record)
    {
        try
        {
            return CallParameters.TextOrNull(JsonElement.Parse(record), "module");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
