using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary><c>auth dump-keys</c>: shows the type and creation time of every key, but no secrets.</summary>
internal static class KeyDump
{
    public static Func<CommandResult> Snapshot(AuthService auth, CommandCall call)
    {
        var keys = auth.Keys;
        var version = auth.LastCommitted;
        return () => call.Json(json => Write(json, keys, version), prettyByDefault: true);
    }

    private static void Write(Utf8JsonWriter json, KeyServer keys, ulong version)
    {
        json.WriteStartObject();
        json.WriteStartObject("data");
        json.WriteNumber("version", version);
        json.WriteNumber("rotating_version", version); // The store has one version for both kinds of key.
        json.WriteStartArray("secrets");
        foreach (var (name, entity) in keys.Entities.Where(static entity => entity.Key.Type != EntityType.Monitor))
        {
            WriteEntity(json, name, entity);
        }

        json.WriteEndArray();
        json.WriteStartArray("rotating_secrets");
        foreach (var (service, rotating) in keys.Rotating)
        {
            WriteRotating(json, service, rotating);
        }

        json.WriteEndArray();
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WriteEntity(Utf8JsonWriter json, EntityName name, EntityAuth entity)
    {
        json.WriteStartObject();
        WriteName(json, name.Type, name.Id);
        json.WriteStartObject("auth");
        WriteKey(json, "key", entity.Key);
        WriteKey(json, "pending_key", entity.PendingKey);
        json.WriteStartArray("caps");
        foreach (var (service, caps) in entity.Caps.OrderBy(static cap => cap.Key, StringComparer.Ordinal))
        {
            json.WriteStartObject();
            json.WriteString("service_name", service);
            json.WriteString("access_spec", WithLengthPrefix(caps));
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WriteRotating(Utf8JsonWriter json, EntityType service, RotatingKeys rotating)
    {
        json.WriteStartObject();
        WriteName(json, service, "*");
        json.WriteStartObject("secrets");
        json.WriteNumber("max_ver", rotating.Newest);
        json.WriteStartArray("keys");
        foreach (var (id, key) in rotating.Keys)
        {
            json.WriteStartObject();
            json.WriteNumber("id", id);
            json.WriteStartObject("expiring_key");
            WriteKey(json, "key", key.Key);
            json.WriteString("expiration", key.Expires.ToString());
            json.WriteEndObject();
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static void WriteName(Utf8JsonWriter json, EntityType type, string id)
    {
        json.WriteStartObject("entity");
        json.WriteNumber("type", (int)type);
        json.WriteString("type_str", type.ToName());
        json.WriteString("id", id);
        json.WriteEndObject();
    }

    private static void WriteKey(Utf8JsonWriter json, string label, CephxKey? key)
    {
        json.WriteStartObject(label);
        json.WriteNumber("type", (int?)key?.Type ?? 0);
        json.WriteString("type_str", key?.Type.ToName() ?? "none");
        json.WriteString("created", (key?.Created ?? UTime.Zero).ToString());
        json.WriteEndObject();
    }

    // ceph-mon prints the encoded string with its length prefix, so tools that parse the output skip four characters.
    private static string WithLengthPrefix(string caps)
    {
        var writer = new WireWriter();
        writer.WriteString(caps);
        return Encoding.Latin1.GetString(writer.ToArray(), 0, sizeof(int)) + caps;
    }
}
