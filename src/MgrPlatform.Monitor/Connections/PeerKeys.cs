using System.Collections.ObjectModel;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Connections;

/// <summary>
/// The keys with which monitors authenticate each other. Each monitor issues itself a ticket for the mon service, encrypted with
/// the shared mon. key. That key is not a rotating key and has no ID, so the tickets carry the highest possible ID, as in Ceph.
/// </summary>
/// <param name="fileKey">The mon. key from the monitor's keyring file.</param>
/// <param name="database">The committed keys. After <c>auth rotate mon.</c> they contain a newer key than the file.</param>
internal sealed class PeerKeys(CephxKey fileKey, Func<KeyServer>? database = null) : IKeyServer
{
    public const ulong KeyId = ulong.MaxValue;
    private static readonly TimeSpan TicketLifetime = TimeSpan.FromHours(1);
    private static readonly EntityName Monitors = new(EntityType.Monitor, "");

    /// <summary>
    /// The keys that a peer may use. The file's key stays valid until the file is replaced, so that a monitor that missed the
    /// rotation can rejoin and receive the new key.
    /// </summary>
    public IReadOnlyList<CephxKey> Accepted
    {
        get
        {
            var newest = Newest;
            return ReferenceEquals(newest, fileKey) ? [fileKey] : [newest, fileKey];
        }
    }

    private CephxKey Newest =>
        database?.Invoke().Entities.GetValueOrDefault(Monitors)?.Key is { } stored && stored.Created > fileKey.Created ? stored : fileKey;

    public EntityCredentials? Find(EntityName name) => name == Monitors ? Credentials : null;

    public (ulong Id, CephxKey Key) CurrentKey(EntityType service) => (KeyId, Newest);

    public CephxKey? FindKey(EntityType service, ulong id) => id == KeyId ? Newest : null;

    public TimeSpan Lifetime(EntityType service, UTime now) => TicketLifetime;

    public ulong NewGlobalId() => 0;

    /// <summary>Creates the authenticator for one attempt to connect to another monitor.</summary>
    public CephxServiceAuthenticator Authenticator(UTime now, FillRandom random)
    {
        var ticket = new TicketIssuer(this, now, random).Issue(EntityType.Monitor, Monitors, 0, Credentials);
        return new CephxServiceAuthenticator(0, ticket, random);
    }

    /// <summary>
    /// Creates the authenticator for one attempt to connect to a manager. Returns null until the mgr service has rotating keys.
    /// </summary>
    public CephxServiceAuthenticator? ManagerAuthenticator(KeyServer keys, UTime now, FillRandom random) =>
        keys.Rotating.ContainsKey(EntityType.Manager)
            ? new CephxServiceAuthenticator(
                0, new TicketIssuer(keys, now, random).Issue(EntityType.Manager, Monitors, 0, Credentials), random)
            : null;

    private EntityCredentials Credentials => new(Newest, ReadOnlyDictionary<EntityType, string>.Empty);
}
