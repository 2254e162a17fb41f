using System.Globalization;
using System.Text;
using MgrPlatform.Commands.Keys;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>Parses and formats keyrings for the monitor. Every key must have an entity name, and every entity a key.</summary>
public static class AuthKeyring
{
    /// <inheritdoc cref="Parse(string)"/>
    public static IReadOnlyList<KeyValuePair<EntityName, EntityAuth>> Parse(ReadOnlySpan<byte> file) => Parse(ConfScanner.Decode(file));

    /// <summary>Parses a keyring. Sections that name the same entity are merged.</summary>
    /// <exception cref="FormatException">The message names the line but omits its content, which may be a key.</exception>
    public static IReadOnlyList<KeyValuePair<EntityName, EntityAuth>> Parse(string text)
    {
        var keyring = Keyring.Parse(text);
        return keyring.IsNameless ? throw new FormatException($"line 1: {Keyring.MissingHeading}") :
        [
            .. keyring.Entries.Select(static entry => KeyValuePair.Create(entry.Name, new EntityAuth(
                entry.Key ?? throw new FormatException($"{entry.Name} has no key"),
                new SortedDictionary<string, string>(entry.Caps, StringComparer.Ordinal)))),
        ];
    }

    /// <param name="withCaps">False for <c>auth get-or-create</c>, which shows only the key.</param>
    public static void Append(StringBuilder text, EntityName name, EntityAuth auth, bool withCaps = true)
    {
        text.Append('[').Append(name).Append("]\n\tkey = ").Append(auth.Key.ToBase64()).Append('\n');
        text.Append(auth.PendingKey is { } pending ? $"\tpending key = {pending.ToBase64()}\n" : "");
        if (!withCaps)
        {
            return;
        }

        foreach (var (service, caps) in auth.Caps.SortedByKey())
        {
            var quoted = caps.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
            text.Append("\tcaps ").Append(service).Append(" = \"").Append(quoted).Append("\"\n");
        }
    }

    /// <summary>Reads the initial keyring that <c>mkfs</c> wrote into the store.</summary>
    public static IReadOnlyList<KeyValuePair<EntityName, EntityAuth>> ReadSeed(IMonitorStore store)
    {
        try
        {
            return store.Get(MonitorSeed.Prefix, MonitorSeed.KeyringKey) is { } text ? Parse(Encoding.UTF8.GetString(text)) : [];
        }
        catch (FormatException error)
        {
            throw new MonitorStoreException($"cannot parse the initial keyring in the store: {error.Message}", error);
        }
    }
}
