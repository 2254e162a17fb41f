using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Commands.Keys;

/// <summary>
/// The keys of entities, from a keyring file. JSON and a bare key are also accepted, because users often save keys that way and
/// neither form is ambiguous.
/// </summary>
public sealed class Keyring
{
    public const string MissingHeading = "there must be a heading such as [client.admin] above the first key";

    private const string CapsPrefix = "caps_";
    private const int MaxKeyLength = 80; // An aes256k key has 60 characters.

    private readonly OrderedDictionary<EntityName, KeyringEntry> _entries;
    private readonly CephxKey? _nameless; // Set if the file holds only a key, which is then used for any entity.

    private Keyring(OrderedDictionary<EntityName, KeyringEntry> entries, CephxKey? nameless = null) =>
        (_entries, _nameless) = (entries, nameless);

    public IReadOnlyList<KeyringEntry> Entries => _entries.Values;

    /// <summary>Whether the file holds a key without an entity name.</summary>
    public bool IsNameless => _nameless is not null;

    public KeyringEntry? Find(EntityName name) =>
        _entries.GetValueOrDefault(name) ?? (_nameless is null ? null : new KeyringEntry(name, _nameless, []));

    /// <exception cref="ConfFormatException">
    /// The text is not a keyring. The message names the line and never includes a key.
    /// </exception>
    public static Keyring Parse(string text)
    {
        if (ParseKey(text) is { } alone)
        {
            return new Keyring([], alone);
        }

        if (KeyringJson.IsJson(text))
        {
            return FromJson(text);
        }

        var entries = new OrderedDictionary<EntityName, KeyringEntry>();
        var scanner = new ConfScanner(text);
        EntityName? name = null;
        while (scanner.TryRead(out var item))
        {
            if (item.Section is { } section)
            {
                name = EntityName.TryParse(section, out var parsed)
                    ? parsed
                    : throw item.Error(
                        $"{(ConfScanner.IsShowable(section) ? $"[{section}]" : "the heading")} is not an entity name such as client.admin");
                if (!entries.ContainsKey(parsed))
                {
                    entries[parsed] = new KeyringEntry(parsed, null, []);
                }
            }
            else if (name is not { } current)
            {
                throw item.Error(MissingHeading);
            }
            else
            {
                entries[current] = Take(entries[current], item);
            }
        }

        return new Keyring(entries);
    }

    private static Keyring FromJson(string text)
    {
        var entries = new OrderedDictionary<EntityName, KeyringEntry>();
        CephxKey? nameless = null;
        foreach (var (name, base64, caps) in KeyringJson.Read(text))
        {
            var key = base64 is null ? null : ParseKey(base64) ?? throw new ConfFormatException(1, 1, "", MalformedKey);
            if (name is { } entity)
            {
                entries[entity] = new KeyringEntry(entity, key, caps);
            }
            else
            {
                nameless = key;
            }
        }

        return new Keyring(entries, nameless);
    }

    private static KeyringEntry Take(KeyringEntry entry, ConfScanner.Item item)
    {
        var option = ConfScanner.NormalName(item.Key);
        if (option == "key")
        {
            return entry with { Key = ParseKey(item.Value) ?? throw item.Error(MalformedKey) };
        }

        if (option.StartsWith(CapsPrefix, StringComparison.Ordinal))
        {
            entry.Caps[option[CapsPrefix.Length..]] = item.Value;
        }

        if (ParseKey(item.Key.Split(' ')[^1]) is not null)
        {
            throw item.Error("write key = before the key"); // A bare key ends with '=', so it was parsed as an option.
        }

        return entry; // Other options come from older releases. Ceph ignores them too.
    }

    public const string MalformedKey =
        "the key is malformed: it must be base64 of an aes (AQ…) or aes256k (Ag…) key, as `ceph auth get-key` prints it";

    /// <summary>
    /// Parses a base64 key, or returns null. Missing padding is restored, because a double click selects a key without its
    /// <c>==</c>.
    /// </summary>
    public static CephxKey? ParseKey(string base64)
    {
        var letters = base64.Trim().Trim('"').TrimEnd('=');
        return letters.Length <= MaxKeyLength && CephxKey.TryParse(letters.PadRight((letters.Length + 3) / 4 * 4, '='), out var key)
            ? key
            : null;
    }
}
