using System.Text.Json;

namespace MgrPlatform.Modules.Backend;

/// <summary>One OSD map with statistics. Each method writes one object of plugin-sdk/protocol/placement.md, and may take seconds.</summary>
public interface IPlacementView
{
    void WriteModel(Utf8JsonWriter json);

    /// <param name="statisticsError">Why the statistics could not be fetched.</param>
    void WriteModel(Utf8JsonWriter json, string? statisticsError);

    /// <exception cref="PluginSdk.ModuleCallException">The change names an OSD, PG, pool or rule that does not exist.</exception>
    void WriteWhatIf(Utf8JsonWriter json, MapChange change);
}
