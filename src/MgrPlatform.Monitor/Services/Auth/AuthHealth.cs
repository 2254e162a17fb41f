using System.Collections.Immutable;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>Ceph 20.2.4's health checks for insecure <c>aes</c> keys, and the check for invalid caps.</summary>
internal static class AuthHealth
{
    private const int DetailLimit = 50;

    // A cluster that allows only aes gets none of these checks, as with Pacific's monitors.
    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(
        MonMap map,
        ImmutableSortedDictionary<EntityName, EntityAuth> entities,
        ImmutableSortedDictionary<EntityType, RotatingKeys> rotating)
    {
        var allowsAes256k = map.AuthAllowedCiphers.Any(static cipher => (KeyType)cipher == KeyType.Aes256k);
        if (!allowsAes256k)
        {
            yield break;
        }

        var weak = entities.Where(static entity => entity.Value.Key.Type == KeyType.Aes).Select(static entity => entity.Key).ToList();
        var clients = weak.Where(static name => name.Type == EntityType.Client).ToList();
        var daemons = weak.Where(static name => name.Type != EntityType.Client).ToList();
        if (clients.Count > 0)
        {
            yield return Weak(
                "AUTH_INSECURE_CLIENT_KEY_TYPE",
                HealthSeverity.Warning,
                $"{clients.Count} auth client entities with insecure key types",
                clients);
        }

        if (daemons.Count > 0)
        {
            yield return Weak(
                "AUTH_INSECURE_SERVICE_KEY_TYPE",
                HealthSeverity.Error,
                $"{daemons.Count} auth service entities with insecure key types",
                daemons);
        }

        if (map.AuthAllowedCiphers.Contains((int)KeyType.Aes))
        {
            yield return One(
                "AUTH_INSECURE_KEYS_ALLOWED", HealthSeverity.Warning, "Monitors are configured to allow auth using insecure key types",
                "insecure cipher aes allowed for auth");
            yield return One(
                "AUTH_INSECURE_KEYS_CREATABLE", HealthSeverity.Warning, "Monitors are configured to allow creation of insecure key types");
        }

        var weakServices = rotating
            .Where(static service => service.Key != EntityType.Auth)
            .Where(static service => service.Value.Keys.Values.Any(static key => key.Key.Type == KeyType.Aes))
            .Select(static service => service.Key.ToName()).ToList();
        if (weakServices.Count > 0)
        {
            yield return new(
                "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE",
                new HealthCheck(
                    HealthSeverity.Warning,
                    $"{weakServices.Count} rotating auth service keys using insecure key types",
                    [.. weakServices.Select(static service => $"rotating service keys for {service} using insecure key type: aes")],
                    weakServices.Count));
        }

        if ((KeyType)map.AuthServiceCipher == KeyType.Aes)
        {
            yield return One(
                "AUTH_INSECURE_SERVICE_TICKETS", HealthSeverity.Error, "Monitors are configured to issue insecure service tickets");
        }
    }

    public static IEnumerable<KeyValuePair<string, HealthCheck>> CheckCaps(IEnumerable<KeyValuePair<EntityName, EntityAuth>> entities)
    {
        if (entities.Select(CapsCheck.FindErrors).Where(Enumerable.Any).ToList() is { Count: > 0 } bad)
        {
            yield return new("AUTH_BAD_CAPS", new HealthCheck(
                HealthSeverity.Error,
                $"{bad.Count} auth entities have invalid capabilities",
                [.. bad.SelectMany(static errors => errors).Take(DetailLimit)],
                bad.Count));
        }
    }

    private static KeyValuePair<string, HealthCheck> Weak(
        string code, HealthSeverity severity, string summary, List<EntityName> names) =>
        new(
            code,
            new HealthCheck(
                severity,
                summary,
                [.. names.Take(DetailLimit).Select(static name => $"entity {name} using insecure key type: aes")],
                names.Count));

    private static KeyValuePair<string, HealthCheck> One(string code, HealthSeverity severity, string summary, params string[] detail) =>
        new(code, new HealthCheck(severity, summary, detail, 1));
}
