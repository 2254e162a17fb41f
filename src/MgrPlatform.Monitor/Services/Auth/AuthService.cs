using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Auth;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>
/// Stores the entities with their keys and caps, the rotating service keys, and the global ID limit. The keys are stored under
/// separate prefixes, so a version has no value and only counts the changes.
/// </summary>
public sealed class AuthService(MonitorContext monitor) : PaxosService(monitor, "auth")
{
    public const string EntitiesPrefix = "auth_entities";
    public const string RotatingPrefix = "auth_rotating";
    private const string LimitKey = "max_global_id";

    // The daemon types that get a client.bootstrap-TYPE key, which deployment tools use to create such daemons.
    private static readonly string[] Bootstraps = ["mds", "mgr", "osd", "rbd", "rbd-mirror", "rgw"];

    private readonly GlobalIds _globalIds = new();
    private readonly SortedDictionary<EntityName, EntityAuth?> _pendingEntities = new(EntityOrder.Instance);
    private readonly SortedDictionary<EntityType, RotatingKeys> _pendingRotating = [];
    private ulong _limit;
    private ulong _pendingLimit;
    private KeyServer _keys = KeyServer.Empty;

    /// <summary>The committed keys. Any thread may read this.</summary>
    public KeyServer Keys => Volatile.Read(ref _keys);

    public override IReadOnlyList<MonitorCommand> Commands => [.. AuthCommands.Of(this), .. PendingKeys.Commands];

    public override IReadOnlyList<MessageType> Messages => [MessageType.Auth, MessageType.MonGlobalId];

    private PendingKeys PendingKeys => field ??= new PendingKeys(this, Monitor);

    /// <summary>Returns an entity as it will be after the pending changes are committed, or null if it will not exist.</summary>
    internal EntityAuth? FindPending(EntityName name) =>
        _pendingEntities.TryGetValue(name, out var pending) ? pending : Keys.Entities.GetValueOrDefault(name);

    internal bool MayCreate(KeyType type) => AllowedCiphers(PendingMonMap).Contains(type);

    /// <summary>Creates a key of the given type, or by default of the monmap's preferred type.</summary>
    internal CephxKey NewKey(KeyType? type = null)
    {
        var wanted = type ?? (KeyType)PendingMonMap.AuthPreferredCipher;
        if (!MayCreate(wanted))
        {
            throw new CommandException(Errno.Invalid, $"creating key with insecure key type (\"{wanted.ToName()}\") not allowed");
        }

        return CephxKey.Create(wanted, Monitor.Now, Monitor.Random);
    }

    /// <summary>
    /// Checks that every monitor can switch to a new <c>mon.</c> key. Returns the key with a creation time after that of the old
    /// key, because monitors use the newer one.
    /// </summary>
    internal CephxKey PrepareMonitorKey(CephxKey key, CephxKey old)
    {
        Refuse.If(
            Monitor.Quorum.Count < Monitor.MonMap.Ranks.Count,
            Errno.Busy,
            "the mon. key can be rotated only while all monitors are in the quorum; see 'ceph mon stat'");
        return key.Created > old.Created ? key : key with { Created = old.Created with { Seconds = old.Created.Seconds + 1 } };
    }

    /// <summary>The names of the file systems after the pending changes.</summary>
    internal IReadOnlyCollection<string> Filesystems =>
        [.. Monitor.Service<FsMapService>().PendingOrMap.Filesystems.Select(static filesystem => filesystem.MdsMap.FsName)];

    internal void Set(EntityName name, EntityAuth auth)
    {
        _pendingEntities[name] = auth;
        Propose();
    }

    internal void Remove(EntityName name)
    {
        _pendingEntities[name] = null;
        Propose();
    }

    /// <summary>
    /// Replaces all rotating keys except those of the auth service. Auth tickets stay valid, so clients keep their global IDs.
    /// </summary>
    internal void WipeRotatingKeys()
    {
        foreach (var service in RotatingSecrets.Services.Where(static service => service != EntityType.Auth))
        {
            _pendingRotating[service] = RotatingSecrets.Create(
                ServiceCipher,
                Monitor.Now,
                Monitor.Options.ServiceTicketLifetime,
                Monitor.Random,
                Keys.Rotating.TryGetValue(service, out var before) ? before.Newest : 0);
        }

        Propose();
    }

    public override bool TryReply(MonitorOperation operation)
    {
        if (operation.Message is not MAuth request)
        {
            return false;
        }

        if (AuthRequests.Handle(Keys, operation.Session, request, Monitor.Now, Monitor.Random) is { } reply)
        {
            Monitor.Reply(operation, reply);
        }
        else
        {
            Monitor.NoReply(operation);
            Monitor.Close(operation.Session, "the cephx request is malformed or failed verification");
        }

        return true;
    }

    public override UpdateOutcome Prepare(MonitorOperation operation)
    {
        Monitor.NoReply(operation);
        if (operation.Session.Type != EntityType.Monitor || operation.Message is not MMonGlobalId { OldMax: var known } || known < _limit)
        {
            return UpdateOutcome.Done; // The request is invalid, or the limit has been raised since it was sent.
        }

        RaiseLimit();
        return UpdateOutcome.AfterCommit();
    }

    public override void OnReadable() =>
        _globalIds.Begin(_limit, Monitor.Rank, Monitor.MonMap.Ranks.Count, Monitor.MonMap.Epoch);

    public override void OnActive()
    {
        if (IsWriteable)
        {
            RaiseLimit();
        }
    }

    public override void OnRestart() => _globalIds.End();

    public override void OnSessionStart(MonitorSession session) => PendingKeys.Note(session);

    public override void Tick()
    {
        if (Keys.AuthLifetime != Monitor.Options.AuthTicketLifetime || Keys.ServiceLifetime != Monitor.Options.ServiceTicketLifetime)
        {
            Publish(Keys.Entities, Keys.Rotating);
        }

        PendingKeys.Tick();
        if (Monitor.IsInQuorum && _globalIds.Left < Monitor.Options.GlobalIdBlock / (2 * (ulong)Math.Max(1, Monitor.MonMap.Ranks.Count)))
        {
            if (IsWriteable)
            {
                RaiseLimit();
            }
            else if (!Monitor.IsLeader && Monitor.LeaderName is { } leader)
            {
                Monitor.SendToMonitor(leader, new MMonGlobalId(0, _limit));
            }
        }

        if (IsWriteable)
        {
            Rotate();
        }
    }

    protected override void UpdateFromStore()
    {
        // Reload only the changed keys, because a large cluster has one for each OSD, and most commits change one or none.
        var changed = ChangedKeys(EntitiesPrefix);
        var entities = (changed is null ? KeyServer.Empty : _keys).Entities.ToBuilder();
        foreach (var (key, value) in changed?.Select(key => (key, Store.Get(EntitiesPrefix, key))) ?? ReadAllEntities())
        {
            if (!EntityName.TryParse(key, out var name))
            {
                continue;
            }

            entities.Remove(name);
            if (value is not null)
            {
                entities[name] = StoreReading.Decode(EntitiesPrefix, key, value, static (ref r) => r.Read<EntityAuth>());
            }
        }

        var rotating = ImmutableSortedDictionary.CreateBuilder<EntityType, RotatingKeys>();
        foreach (var service in RotatingSecrets.Services)
        {
            if (Store.Get(RotatingPrefix, service.ToName()) is { } bytes)
            {
                rotating[service] = StoreReading.Decode(RotatingPrefix, service.ToName(), bytes, static (ref r) => r.Read<RotatingKeys>());
            }
        }

        _limit = Store.GetNumber(Name, LimitKey);
        _globalIds.Raise(_limit);
        Publish(entities.ToImmutable(), rotating.ToImmutable());
    }

    // Publish again, because the allowed ciphers come from the monmap, which may have changed too.
    protected override void PostRefresh() => Publish(_keys.Entities, _keys.Rotating);

    protected override void CreatePending()
    {
        _pendingEntities.Clear();
        _pendingRotating.Clear();
        _pendingLimit = _limit;
    }

    protected override void CreateInitial()
    {
        foreach (var (name, auth) in AuthKeyring.ReadSeed(Store))
        {
            _pendingEntities[name] = auth;
        }

        foreach (var kind in Bootstraps)
        {
            var caps = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["mon"] = $"allow profile bootstrap-{kind}" };
            var key = CephxKey.Create((KeyType)Monitor.MonMap.AuthPreferredCipher, Monitor.Now, Monitor.Random);
            _pendingEntities.TryAdd(new EntityName(EntityType.Client, $"bootstrap-{kind}"), new EntityAuth(key, caps));
        }

        Rotate();
        RaiseLimit();
    }

    protected override void EncodePending(MonitorTransaction transaction)
    {
        foreach (var (name, auth) in _pendingEntities)
        {
            if (auth is null)
            {
                transaction.Erase(EntitiesPrefix, name.ToString());
            }
            else
            {
                transaction.Put(EntitiesPrefix, name.ToString(), WireWriter.Encode(auth));
            }
        }

        foreach (var (service, keys) in _pendingRotating)
        {
            transaction.Put(RotatingPrefix, service.ToName(), WireWriter.Encode(keys));
        }

        transaction.Put(Name, LimitKey, Math.Max(_pendingLimit, _limit));
        PutLastCommitted(transaction);
    }

    protected override IEnumerable<KeyValuePair<string, HealthCheck>> CheckHealth()
    {
        // The checks use the pending monmap. Services are encoded in order, so its changes are already in this transaction.
        var entities = Keys.Entities.ToBuilder();
        foreach (var (name, auth) in _pendingEntities)
        {
            if (auth is null)
            {
                entities.Remove(name);
            }
            else
            {
                entities[name] = auth;
            }
        }

        var rotating = Keys.Rotating.ToBuilder();
        foreach (var (service, keys) in _pendingRotating)
        {
            rotating[service] = keys;
        }

        return AuthHealth.Check(PendingMonMap, entities.ToImmutable(), rotating.ToImmutable())
            .Concat(AuthHealth.CheckCaps(entities));
    }

    /// <summary>
    /// Called when the monmap's cipher settings change. A new version updates this service's health checks, which depend on them.
    /// </summary>
    internal void OnPolicyChanged() => Propose();

    // A change of the monmap is committed no later than this service's, so new keys must already follow its cipher settings.
    private MonMap PendingMonMap => Monitor.Service<MonmapService>().PendingOrMap;

    private KeyType ServiceCipher => (KeyType)PendingMonMap.AuthServiceCipher;

    private IEnumerable<(string Key, byte[]? Value)> ReadAllEntities() =>
        Store.Read(EntitiesPrefix).Select(static entry => (entry.Key, (byte[]?)entry.Value));

    private void RaiseLimit()
    {
        _pendingLimit = _limit + Monitor.Options.GlobalIdBlock;
        Propose();
    }

    private void Rotate()
    {
        foreach (var service in RotatingSecrets.Services)
        {
            var lifetime = service == EntityType.Auth ? Monitor.Options.AuthTicketLifetime : Monitor.Options.ServiceTicketLifetime;
            var rotated = Keys.Rotating.TryGetValue(service, out var keys)
                ? RotatingSecrets.Rotate(keys, ServiceCipher, Monitor.Now, lifetime, Monitor.Random, service == EntityType.Auth)
                : RotatingSecrets.Create(ServiceCipher, Monitor.Now, lifetime, Monitor.Random);
            if (rotated is not null && !_pendingRotating.ContainsKey(service))
            {
                _pendingRotating[service] = rotated;
                Propose();
            }
        }
    }

    private void Publish(
        ImmutableSortedDictionary<EntityName, EntityAuth> entities, ImmutableSortedDictionary<EntityType, RotatingKeys> rotating) =>
        Volatile.Write(ref _keys, new KeyServer(
            entities,
            rotating,
            [.. AllowedCiphers(Monitor.MonMap)],
            Monitor.Options.AuthTicketLifetime,
            Monitor.Options.ServiceTicketLifetime,
            _globalIds));

    // The emergency option lets an operator authenticate with a key type that the monmap no longer allows.
    private IEnumerable<KeyType> AllowedCiphers(MonMap map)
    {
        var names = Monitor.Config.Get(MonitorKeys.EmergencyCiphers).Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        var allowed = map.AuthAllowedCiphers.Select(static cipher => (KeyType)cipher);
        allowed = names.Contains("aes") ? allowed.Append(KeyType.Aes) : allowed;
        return (names.Contains("aes256k") ? allowed.Append(KeyType.Aes256k) : allowed).Distinct();
    }
}
