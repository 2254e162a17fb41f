using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>
/// Creates and rotates service keys. A service has three keys that expire one lifetime apart, so that daemons have the next key
/// before it is used.
/// </summary>
internal static class RotatingSecrets
{
    /// <summary>
    /// The services that have rotating keys. The keys of the auth service encrypt the tickets that prove a client's identity.
    /// </summary>
    public static readonly IReadOnlyList<EntityType> Services =
        [EntityType.Monitor, EntityType.Mds, EntityType.Osd, EntityType.Manager, EntityType.Auth];

    private const int Kept = 3;

    /// <param name="newest">
    /// The ID of the service's last key. IDs must never be reused, or an old ticket would be decrypted with the wrong key. If that
    /// key also has another type, Ceph 16.2.15 daemons crash.
    /// </param>
    public static RotatingKeys Create(KeyType type, UTime now, TimeSpan lifetime, FillRandom random, ulong newest = 0)
    {
        var keys = new OrderedDictionary<ulong, RotatingKey>();
        for (var i = 0; i < Kept; i++)
        {
            keys[++newest] = new RotatingKey(CephxKey.Create(type, now, random), After(now, lifetime * i));
        }

        return new RotatingKeys(keys, newest);
    }

    /// <summary>
    /// Returns the key in use, which is the second newest. The newest is the next key, and older ones are kept to decrypt existing
    /// tickets.
    /// </summary>
    public static KeyValuePair<ulong, RotatingKey> Current(RotatingKeys keys) => keys.Keys.GetAt(Math.Max(0, keys.Keys.Count - 2));

    /// <summary>Returns the keys after a rotation, or null if the current key has not expired.</summary>
    /// <param name="isAuthService">
    /// True for the auth service. After the monitors were down for days, every key that may have encrypted a ticket is then kept.
    /// Daemons that kept running reconnect with such a ticket, and treat a rejection as final.
    /// </param>
    public static RotatingKeys? Rotate(
        RotatingKeys keys, KeyType type, UTime now, TimeSpan lifetime, FillRandom random, bool isAuthService = false)
    {
        if (keys.Keys.Count < Kept)
        {
            return Create(type, now, lifetime, random, keys.Newest);
        }

        if (now < Current(keys).Value.Expires)
        {
            return null;
        }

        var rotated = new OrderedDictionary<ulong, RotatingKey>(keys.Keys);
        var newest = keys.Newest;
        var last = rotated.GetAt(rotated.Count - 1).Value.Expires;
        var kept = Kept;
        if (last <= now)
        {
            // The monitors were down for so long that even the next key has expired. It was never used, so it can be replaced.
            rotated.RemoveAt(rotated.Count - 1);
            last = After(now, lifetime);
            rotated[++newest] = new RotatingKey(CephxKey.Create(type, now, random), last);
            kept += isAuthService ? 1 : 0;
        }

        rotated[++newest] = new RotatingKey(CephxKey.Create(type, now, random), After(last, lifetime));
        while (rotated.Count > kept)
        {
            rotated.RemoveAt(0);
        }

        return new RotatingKeys(rotated, newest);
    }

    private static UTime After(UTime time, TimeSpan duration) => UTime.From(time.ToTimeSpan() + duration);
}
