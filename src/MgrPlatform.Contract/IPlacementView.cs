using System.Text.Json;

namespace MgrPlatform.Contract;

/// <summary>One OSD map with statistics. Each method writes one object of plugin-sdk/protocol/placement.md, and may take seconds.</summary>
public interface IPlacementView
{
    void WriteModel(Utf8JsonWriter json);

    /// <param name="statisticsError">Why the statistics could not be fetched.</param>
    void WriteModel(Utf8JsonWriter json, string? statisticsError);

    /// <remarks>Throws <c>ModuleCallException</c> if the change names an OSD, PG, pool or rule that does not exist.</remarks>
    void WriteWhatIf(Utf8JsonWriter json, MapChange change);
}
