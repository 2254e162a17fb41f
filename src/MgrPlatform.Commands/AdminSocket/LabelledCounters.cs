using System.Text.Json;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>The format of <c>counter dump</c> and <c>counter schema</c>, which ceph-exporter reads from every admin socket.</summary>
public static class LabelledCounters
{
    /// <param name="counters">The output of <c>perf dump</c> or <c>perf schema</c>. Its groups have no labels.</param>
    public static void Write(Utf8JsonWriter json, ReadOnlyMemory<byte> counters)
    {
        using var document = JsonDocument.Parse(counters);
        json.WriteStartObject();
        foreach (var group in document.RootElement.EnumerateObject())
        {
            json.WriteStartArray(group.Name);
            json.WriteStartObject();
            json.WriteStartObject("labels");
            json.WriteEndObject();
            json.WritePropertyName("counters");
            group.Value.WriteTo(json);
            json.WriteEndObject();
            json.WriteEndArray();
        }

        json.WriteEndObject();
    }
}
