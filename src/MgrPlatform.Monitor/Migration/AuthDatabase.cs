using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Migration;

/// <summary>All cephx keys of a cluster, and the upper bound of all global IDs that were ever issued.</summary>
internal sealed class AuthDatabase
{
    public const string MaxGlobalIdKey = "max_global_id";

    public SortedDictionary<EntityName, EntityAuth> Entities { get; } = new(EntityOrder.Instance);

    public SortedDictionary<EntityType, RotatingKeys> Rotating { get; } = [];

    public ulong MaxGlobalId { get; set; }

    public static AuthDatabase Read(IMonitorStore store, StoreKind kind) =>
        kind == StoreKind.Ceph ? CephAuthFormat.Read(store) : ReadMgrp(store);

    public void Write(StoreWriter target, StoreKind kind, ulong version)
    {
        if (kind == StoreKind.Ceph)
        {
            CephAuthFormat.Write(this, target, version);
            return;
        }

        foreach (var (name, auth) in Entities)
        {
            target.Put(AuthService.EntitiesPrefix, name.ToString(), WireWriter.Encode(auth));
        }

        foreach (var (service, keys) in Rotating)
        {
            target.Put(AuthService.RotatingPrefix, service.ToName(), WireWriter.Encode(keys));
        }

        target.PutNumber(StoreLayout.Auth, MaxGlobalIdKey, MaxGlobalId);
        target.PutRange(StoreLayout.Auth, version, version);
    }

    private static AuthDatabase ReadMgrp(IMonitorStore store)
    {
        var database = new AuthDatabase { MaxGlobalId = store.GetNumber(StoreLayout.Auth, MaxGlobalIdKey) };
        foreach (var (key, value) in store.Read(AuthService.EntitiesPrefix))
        {
            if (!EntityName.TryParse(key, out var name))
            {
                throw new MonitorStoreException($"'{key}' in the store is not an entity name");
            }

            database.Entities[name] = StoreReading.Decode(AuthService.EntitiesPrefix, key, value, static (ref r) => r.Read<EntityAuth>());
        }

        foreach (var service in RotatingSecrets.Services)
        {
            if (store.Get(AuthService.RotatingPrefix, service.ToName()) is not null)
            {
                database.Rotating[service] = store.Load<RotatingKeys>(AuthService.RotatingPrefix, service.ToName());
            }
        }

        return database;
    }
}
