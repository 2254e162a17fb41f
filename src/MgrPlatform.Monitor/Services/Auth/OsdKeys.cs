using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>Stores an OSD's cephx and lockbox keys in the auth service, and its dm-crypt key in the config-key store.</summary>
internal sealed class OsdKeys(AuthService auth, KvService keys) : IOsdKeys
{
    private static readonly SortedDictionary<string, string> Caps = new(StringComparer.Ordinal)
    {
        ["mgr"] = "allow profile osd",
        ["mon"] = "allow profile osd",
        ["osd"] = "allow *",
    };

    public string CapsOf(EntityName name) => auth.Keys.Entities.GetValueOrDefault(name)?.Caps.GetValueOrDefault("osd") ?? "";

    public bool IsWriteable => auth.IsWriteable && keys.IsWriteable;

    public bool Has(int osd, Guid uuid, OsdSecrets secrets)
    {
        if (secrets.Cephx is null)
        {
            return true;
        }

        var isKnown = Matches(new EntityName(EntityType.Osd, $"{osd}"), secrets.Cephx, "cephx");
        if (secrets.Lockbox is not null && secrets.Dmcrypt is not null)
        {
            isKnown &= Matches(Lockbox(uuid), secrets.Lockbox, "cephx lockbox");
            var stored = keys.FindPending(DiskKey(uuid));
            if (stored is not null && !stored.AsSpan().SequenceEqual(System.Text.Encoding.UTF8.GetBytes(secrets.Dmcrypt)))
            {
                throw new CommandException(Errno.Exists, $"dm-crypt key for osd.{osd} exists but does not match");
            }

            isKnown &= stored is not null;
        }

        return isKnown;
    }

    public void Make(int osd, Guid uuid, OsdSecrets secrets)
    {
        if (secrets.Cephx is null)
        {
            return;
        }

        Set(new EntityName(EntityType.Osd, $"{osd}"), ToKey(secrets.Cephx, "cephx"), Caps);
        if (secrets.Lockbox is not null && secrets.Dmcrypt is not null)
        {
            Set(Lockbox(uuid), ToKey(secrets.Lockbox, "cephx lockbox"), new SortedDictionary<string, string>(StringComparer.Ordinal)
            {
                ["mon"] = $"allow command \"config-key get\" with key=\"{DiskKey(uuid)}\"",
            });
            keys.Set(DiskKey(uuid), System.Text.Encoding.UTF8.GetBytes(secrets.Dmcrypt));
        }
    }

    public void Remove(int osd, Guid uuid)
    {
        foreach (var name in (EntityName[])[new EntityName(EntityType.Osd, $"{osd}"), Lockbox(uuid)])
        {
            if (auth.FindPending(name) is not null)
            {
                auth.Remove(name);
            }
        }

        keys.RemoveAll($"dm-crypt/osd/{uuid}/");
        keys.RemoveAll($"daemon-private/osd.{osd}/");
    }

    private void Set(EntityName name, CephxKey key, IReadOnlyDictionary<string, string> caps)
    {
        if (auth.FindPending(name) is null)
        {
            auth.Set(name, new EntityAuth(key, caps));
        }
    }

    private bool Matches(EntityName name, string secret, string what)
    {
        var key = ToKey(secret, what);
        if (auth.FindPending(name) is not { } known)
        {
            return false;
        }

        if (!known.Key.Secret.Bytes.SequenceEqual(key.Secret.Bytes))
        {
            throw new CommandException(Errno.Exists, $"entity {name} exists but key does not match");
        }

        return true;
    }

    private static CephxKey ToKey(string secret, string what) =>
        CephxKey.TryParse(secret, out var key) ? key : throw new CommandException(Errno.Invalid, $"invalid {what} secret.");

    private static string DiskKey(Guid uuid) => $"dm-crypt/osd/{uuid}/luks";

    private static EntityName Lockbox(Guid uuid) => new(EntityType.Client, $"osd-lockbox.{uuid}");
}
