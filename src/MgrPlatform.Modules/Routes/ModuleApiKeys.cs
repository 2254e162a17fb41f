using System.Text.Json;
using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Routes;

/// <summary>
/// The API keys for one module's routes. They are in the store of <c>rest</c>, but the host revokes them, because <c>rest</c> may not run.
/// </summary>
internal static class ModuleApiKeys
{
    private static readonly string Prefix = StoreKey.Of(RouteUrls.Server, "module-keys/");

    public static List<string> NamesOf(KeySnapshot store, string module) =>
        [.. store.Below(Prefix).Where(key => ModuleOf(key.Value) == module).Select(static key => key.Key)];

    public static async Task RevokeAsync(IClusterStore store, string module, CancellationToken cancellationToken)
    {
        foreach (var name in NamesOf(store.Store, module))
        {
            await store.SetStoreAsync(Prefix + name, null, cancellationToken);
        }
    }

    /// <returns>Null for a damaged record, which <c>rest</c> refuses.</returns>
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
