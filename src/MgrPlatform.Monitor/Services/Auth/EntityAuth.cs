using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>An entity's stored credentials: its key, and its caps by service name.</summary>
public sealed record EntityAuth(CephxKey Key, IReadOnlyDictionary<string, string> Caps) : IWireType<EntityAuth>
{
    private const byte Version = 1;
    private const byte PendingVersion = 2;

    public static int MinimumSize => 6;

    /// <summary>A second valid key, which replaces <see cref="Key"/> once a client has authenticated with it.</summary>
    public CephxKey? PendingKey { get; init; }

    public static EntityAuth Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, PendingVersion);
        var key = reader.Read<CephxKey>();
        var caps = reader.ReadMap(Codecs.String, Codecs.String);
        var pending = scope.Version >= PendingVersion ? reader.Read<CephxKey>() : null;
        reader.EndStruct(scope);
        return new EntityAuth(key, caps) { PendingKey = pending };
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(PendingKey is null ? Version : PendingVersion, Version);
        writer.Write(Key);
        writer.WriteMap(Caps, Codecs.String, Codecs.String);
        PendingKey?.Encode(writer);
        writer.EndStruct(scope);
    }
}
