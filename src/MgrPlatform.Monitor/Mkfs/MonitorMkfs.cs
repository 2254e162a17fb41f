using System.Text;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Mkfs;

/// <summary>
/// Creates the store of a new monitor. It never changes an existing store, because configuration must not overwrite committed
/// state.
/// </summary>
public static class MonitorMkfs
{
    public const string MetaPrefix = "monitor";
    public const string ClusterKey = "cluster_uuid";
    internal const string MagicKey = "magic";
    internal const string Magic = "ceph mon volume v012";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static readonly EntityName MonitorsName = new(EntityType.Monitor, "");

    /// <summary>Creates a monmap that has the cipher settings but no monitors yet.</summary>
    /// <param name="cipher">The cipher of new keys and service keys: <c>aes256k</c>, or <c>aes</c> for Pacific and Reef daemons.</param>
    public static MonMap NewMap(Guid fsid, KeyType cipher, UTime now) => new()
    {
        StructVersion = MonMap.TentacleVersion,
        Fsid = fsid,
        Created = now,
        Modified = now,
        PersistentFeatures = MonFeatures.AllOfPacific | MonFeatures.MgrpFormat2,
        MinMonRelease = Release.Pacific,
        AuthServiceCipher = (int)cipher,
        AuthPreferredCipher = (int)cipher,
        AuthAllowedCiphers = cipher == KeyType.Aes ? [(int)KeyType.Aes] : [(int)KeyType.Aes, (int)KeyType.Aes256k],
    };

    public static MonMap Add(MonMap map, string name, EntityAddressVector addresses, UTime now) =>
        MonMapEdit.Add(map, name, addresses, now);

    /// <summary>
    /// Takes the fsid and the monitors from a file written by <c>monmaptool</c> or <c>ceph mon getmap</c>. All other fields get
    /// mgrp's defaults.
    /// </summary>
    /// <exception cref="MonitorStoreException">The bytes are not a monmap, or its monitors have no usable v2 addresses.</exception>
    public static MonMap ReadMap(byte[] bytes, KeyType cipher, UTime now)
    {
        var given = DecodeFile(bytes);
        return given.Ranks.Aggregate(NewMap(given.Fsid, cipher, now), (map, name) => Add(map, name, given.Monitors[name].Addresses, now));
    }

    /// <summary>Returns the type of the mon. key. The tool that created that key will create other keys of the same type.</summary>
    /// <exception cref="MonitorStoreException">The keyring is invalid or has no mon. key.</exception>
    public static KeyType CipherOf(string keyring) => AuthKeyring.Parse(MonitorsKey(keyring)).Single().Value.Key.Type;

    /// <summary>The ciphers that a new cluster must accept. It accepts the weaker one only if the keyring has such a key.</summary>
    /// <exception cref="MonitorStoreException">The keyring is invalid or has no mon. key.</exception>
    public static IEnumerable<KeyType> CiphersIn(string keyring) =>
        new[] { CipherOf(keyring) }.Concat(AuthKeyring.Parse(keyring).Select(static entry => entry.Value.Key.Type)).Distinct().Order();

    /// <summary>Creates the keyring of a new cluster, with keys for <c>mon.</c> and <c>client.admin</c>.</summary>
    public static string NewKeyring(KeyType cipher, UTime now, FillRandom random)
    {
        var text = new StringBuilder();
        AuthKeyring.Append(text, MonitorsName, new EntityAuth(CephxKey.Create(cipher, now, random), AllCaps("mon")));
        AuthKeyring.Append(
            text,
            new EntityName(EntityType.Client, "admin"),
            new EntityAuth(CephxKey.Create(cipher, now, random), AllCaps("mds", "mgr", "mon", "osd")));
        return text.ToString();
    }

    /// <exception cref="MonitorStoreException">A store already exists, or the keyring is invalid or has no mon. key.</exception>
    public static void Run(MonitorDirectory directory, MkfsRequest request)
    {
        if (Path.Exists(directory.Store)) // Not File.Exists, because ceph-mon's store is a directory.
        {
            throw new MonitorStoreException($"{directory.Path} already contains a monitor store; nothing was changed");
        }

        var monitors = MonitorsKey(request.Keyring);
        Directory.CreateDirectory(directory.Path, OwnerOnly | UnixFileMode.UserExecute);
        WriteSecret(directory.Keyring, monitors);

        // Build the store under a temporary name and rename it, so that an interrupted mkfs leaves no partial store.
        var fresh = directory.Store + ".new";
        File.Delete(fresh);
        using (var store = SqliteMonitorStore.Create(fresh))
        {
            store.Apply(new MonitorTransaction()
                .Put(MetaPrefix, MagicKey, Encoding.ASCII.GetBytes(Magic))
                .Put(MetaPrefix, ClusterKey, Encoding.ASCII.GetBytes(request.Map.Fsid.ToString()))
                .Put(MonitorSeed.Prefix, MonitorSeed.MonMapKey, WireWriter.Encode(request.Map))
                .Put(MonitorSeed.Prefix, MonitorSeed.KeyringKey, Encoding.UTF8.GetBytes(request.Keyring)));
            store.Sync();
        }

        File.Move(fresh, directory.Store);
    }

    internal static MonMap DecodeFile(byte[] bytes)
    {
        var map = StoreReading.Decode("file", "monmap", bytes, static (ref r) => r.Read<MonMap>());
        return map.Ranks.Count > 0 && map.Ranks.Distinct().Count() == map.Ranks.Count
            && map.Ranks.All(name => map.Monitors.GetValueOrDefault(name)?.Addresses.Msgr2?.EndPoint is not null)
            ? map
            : throw new MonitorStoreException(
                "the monmap file has no monitors, a duplicate name, or a monitor without a v2 address. Nothing was changed; "
                + "add each monitor with 'monmaptool --addv NAME [v2:IP:3300]'");
    }

    /// <summary>Returns a keyring that contains only the mon. key.</summary>
    internal static string MonitorsKey(string keyring)
    {
        try
        {
            var (name, auth) = AuthKeyring.Parse(keyring).FirstOrDefault(static entry => entry.Key == MonitorsName);
            if (auth is null)
            {
                throw new MonitorStoreException("the keyring has no [mon.] entry, which monitors need to authenticate to each other");
            }

            var text = new StringBuilder();
            AuthKeyring.Append(text, name, auth);
            return text.ToString();
        }
        catch (FormatException error)
        {
            throw new MonitorStoreException($"cannot parse the keyring: {error.Message}", error);
        }
    }

    internal static void WriteSecret(string path, string text)
    {
        using var file = new FileStream(
            path, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = OwnerOnly });
        file.Write(Encoding.UTF8.GetBytes(text));
        file.Flush(flushToDisk: true);
    }

    private static SortedDictionary<string, string> AllCaps(params ReadOnlySpan<string> services)
    {
        var caps = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var service in services)
        {
            caps[service] = "allow *";
        }

        return caps;
    }
}
