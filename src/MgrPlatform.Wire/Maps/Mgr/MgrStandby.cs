using System.Text.Json;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Mgr;

/// <summary>A standby manager.</summary>
/// <param name="ModuleNames">The names in <paramref name="AvailableModules"/>, repeated for readers older than Mimic.</param>
public sealed record MgrStandby(
    ulong Gid, string Name, IReadOnlyList<string> ModuleNames, IReadOnlyList<MgrModule> AvailableModules, Features Features)
    : IWireType<MgrStandby>
{
    private const byte Version = 4;
    private const byte OldestReader = 1;

    public static int MinimumSize => 6;

    public static MgrStandby Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, Version);
        var gid = reader.ReadUInt64();
        var name = reader.ReadString();
        var moduleNames = reader.ReadList(Codecs.String);
        var availableModules = reader.ReadList<MgrModule>();
        var features = (Features)reader.ReadUInt64();
        reader.EndStruct(scope);
        return new MgrStandby(gid, name, moduleNames, availableModules, features);
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.WriteUInt64(Gid);
        writer.WriteString(Name);
        writer.WriteList(ModuleNames, Codecs.String);
        writer.WriteList(AvailableModules);
        writer.WriteUInt64((ulong)Features);
        writer.EndStruct(scope);
    }

    internal void Dump(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteNumber("gid", Gid);
        json.WriteString("name", Name);
        json.WriteNumber("mgr_features", (ulong)Features);
        MgrModule.Dump(json, "available_modules", AvailableModules);
        json.WriteEndObject();
    }
}
