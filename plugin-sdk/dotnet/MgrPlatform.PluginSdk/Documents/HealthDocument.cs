using System.Text.Json;

namespace MgrPlatform.PluginSdk.Documents;

public sealed partial record HealthDocument
{
    /// <summary>Parses <see cref="Json"/>.</summary>
    /// <returns>The report. Its status is empty if the monitors have not sent their health yet.</returns>
    /// <exception cref="JsonException">The text is not a health report.</exception>
    public HealthReport ReadReport() => (Json.Length == 0 ? null : JsonSerializer.Deserialize<HealthReport>(Json)) ?? new HealthReport();
}
