using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Migration;

/// <summary>How ceph-mon stores keys: a full copy at some version, and one list of changes for each later version.</summary>
internal static class CephAuthFormat
{
    private const byte Version = 1;
    private const byte ChangeVersion = 2;
    private const byte EntityVersion = 2;
    private const byte EntityWithPendingKeyVersion = 3;
    private const ulong CurrentCapsFormat = 3;
    private const uint CephxProtocol = 2;
    private const ulong NoOwner = ulong.MaxValue;

    // Each capability is a blob that holds a string. An empty blob grants nothing.
    private static readonly Codec<string> CapsCodec = new(
        static (ref reader) =>
        {
            var blob = new WireReader(reader.ReadBlobSpan());
            return blob.AtEnd ? "" : blob.ReadString();
        },
        static (writer, text) => writer.WriteBlob(text, static (blob, value) => blob.WriteString(value)),
        sizeof(uint));

    private static readonly Codec<EntityAuth> EntityCodec = new(ReadEntity, WriteEntity, CephxKey.MinimumSize);

    private static readonly Codec<EntityType> ServiceCodec =
        new(static (ref reader) => (EntityType)reader.ReadUInt32(), static (writer, type) => writer.WriteUInt32((uint)type), sizeof(uint));

    private enum ChangeKind : uint
    {
        GlobalId = 0,
        Keys = 1,
    }

    private enum KeyOperation : uint
    {
        None = 0,
        Add = 1,
        Remove = 2,
        SetRotating = 3,
    }

    public static AuthDatabase Read(IMonitorStore store)
    {
        var database = new AuthDatabase();
        var full = store.GetNumber(StoreLayout.Auth, StoreLayout.FullLatest);
        if (full > 0)
        {
            Decode(store, StoreLayout.FullKey(full), (ref reader) => ReadFull(ref reader, database));
        }

        var last = store.GetNumber(StoreLayout.Auth, StoreKeys.LastCommitted);
        for (var version = full + 1; version <= last; version++)
        {
            Decode(store, MonitorTransaction.Version(version), (ref reader) => ReadChanges(ref reader, database));
        }

        return database;
    }

    public static void Write(AuthDatabase database, StoreWriter target, ulong version)
    {
        var writer = new WireWriter();
        writer.WriteByte(Version);
        writer.WriteUInt64(database.MaxGlobalId);
        writer.WriteByte(Version);
        writer.WriteUInt64(version);
        writer.WriteUInt64(version); // The version of the rotating keys, which ceph-mon only increments.
        writer.WriteMap(database.Entities, Codecs.Of<EntityName>(), EntityCodec);
        writer.WriteMap(database.Rotating, ServiceCodec, Codecs.Of<RotatingKeys>());
        target.Put(StoreLayout.Auth, StoreLayout.FullKey(version), writer.ToArray());
        target.PutNumber(StoreLayout.Auth, StoreLayout.FullLatest, version);

        // With a lower number, ceph-mon would rewrite capabilities as if they came from an old release.
        target.PutNumber(StoreLayout.Auth, "format_version", CurrentCapsFormat);
        target.PutOnlyVersion(StoreLayout.Auth, version, [Version]);
    }

    private static void Decode(IMonitorStore store, string key, WireRead<AuthDatabase> read)
    {
        var bytes = store.Get(StoreLayout.Auth, key) ?? throw new MonitorStoreException($"the store has no {StoreLayout.Auth}/{key}");
        StoreReading.Decode(StoreLayout.Auth, key, bytes, read);
    }

    private static AuthDatabase ReadFull(ref WireReader reader, AuthDatabase database)
    {
        ExpectVersion(ref reader);
        database.MaxGlobalId = reader.ReadUInt64();
        ExpectVersion(ref reader);
        reader.Skip(2 * sizeof(ulong));
        foreach (var (name, auth) in reader.ReadMap(Codecs.Of<EntityName>(), EntityCodec))
        {
            database.Entities[name] = auth;
        }

        ReadRotating(ref reader, database);
        return database;
    }

    private static AuthDatabase ReadChanges(ref WireReader reader, AuthDatabase database)
    {
        ExpectVersion(ref reader);
        while (!reader.AtEnd)
        {
            var scope = reader.BeginStruct(ChangeVersion);
            var kind = (ChangeKind)reader.ReadUInt32();
            if (kind == ChangeKind.GlobalId)
            {
                database.MaxGlobalId = Math.Max(database.MaxGlobalId, reader.ReadUInt64());
            }
            else if (kind == ChangeKind.Keys && reader.ReadUInt32() == CephxProtocol)
            {
                var change = new WireReader(reader.ReadBlobSpan());
                ReadKeyChange(ref change, database);
            }
            else
            {
                throw new WireFormatException($"unknown kind of change {(uint)kind}", reader.Position);
            }

            reader.EndStruct(scope);
        }

        return database;
    }

    private static void ReadKeyChange(ref WireReader reader, AuthDatabase database)
    {
        ExpectVersion(ref reader);
        var operation = (KeyOperation)reader.ReadUInt32();
        switch (operation)
        {
            case KeyOperation.Add:
                var name = reader.Read<EntityName>();
                database.Entities[name] = ReadEntity(ref reader);
                break;
            case KeyOperation.Remove:
                database.Entities.Remove(reader.Read<EntityName>());
                break;
            case KeyOperation.SetRotating:
                var keys = new WireReader(reader.ReadBlobSpan());
                ExpectVersion(ref keys);
                keys.Skip(sizeof(ulong));
                ReadRotating(ref keys, database);
                break;
            case KeyOperation.None:
                break;
            default:
                throw new WireFormatException($"unknown key operation {(uint)operation}", reader.Position);
        }
    }

    private static void ReadRotating(ref WireReader reader, AuthDatabase database)
    {
        database.Rotating.Clear();
        foreach (var (service, keys) in reader.ReadMap(ServiceCodec, Codecs.Of<RotatingKeys>()))
        {
            database.Rotating[service] = keys;
        }
    }

    private static EntityAuth ReadEntity(ref WireReader reader)
    {
        var version = reader.ReadByte();
        if (version > EntityWithPendingKeyVersion)
        {
            throw new WireFormatException($"unknown entity version {version}", reader.Position);
        }

        if (version >= EntityVersion)
        {
            reader.Skip(sizeof(ulong));
        }

        var key = reader.Read<CephxKey>();
        var caps = reader.ReadMap(Codecs.String, CapsCodec);
        var pending = version >= EntityWithPendingKeyVersion ? reader.Read<CephxKey>() : null;
        return new EntityAuth(key, caps) { PendingKey = pending?.Type == KeyType.None ? null : pending };
    }

    private static void WriteEntity(WireWriter writer, EntityAuth auth)
    {
        writer.WriteByte(auth.PendingKey is null ? EntityVersion : EntityWithPendingKeyVersion);
        writer.WriteUInt64(NoOwner);
        writer.Write(auth.Key);
        writer.WriteMap(auth.Caps, Codecs.String, CapsCodec);
        auth.PendingKey?.Encode(writer);
    }

    // These structures have no length, so the fields of a later version could not be skipped.
    private static void ExpectVersion(ref WireReader reader)
    {
        var version = reader.ReadByte();
        if (version != Version)
        {
            throw new WireFormatException($"unknown version {version}", reader.Position);
        }
    }
}
