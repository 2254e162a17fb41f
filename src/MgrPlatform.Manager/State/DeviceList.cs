using System.Text.Json;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.State;

/// <summary>The devices that daemons use, as their metadata names them: the documents <c>devices</c> and <c>device ID</c>.</summary>
internal static class DeviceList
{
    private const string Prefix = "device ";

    public static void Write(IEnumerable<DeviceUse> devices, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteStartArray("devices");
        foreach (var device in devices)
        {
            device.Write(json);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    /// <summary>One device, or an empty object as ceph-mgr gives for one that it does not know.</summary>
    /// <param name="name">The document name: <c>device MODEL_SERIAL</c>.</param>
    public static void WriteOne(IReadOnlyDictionary<string, DeviceUse> devices, string name, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        if (devices.TryGetValue(name[Prefix.Length..], out var device))
        {
            json.WritePropertyName("device");
            device.Write(json);
        }

        json.WriteEndObject();
    }

    public static bool IsOne(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);
}
