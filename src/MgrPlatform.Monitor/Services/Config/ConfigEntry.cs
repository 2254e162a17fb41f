using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Config;

/// <summary>An entry of the configuration database: an option's value, and the daemons that it applies to.</summary>
/// <param name="Section"><c>global</c>, a daemon type (<c>osd</c>), or one daemon (<c>osd.3</c>).</param>
/// <param name="Mask">Empty, or conditions such as <c>host:h</c>, <c>class:ssd</c> or <c>rack:r</c>, separated by slashes.</param>
public sealed record ConfigEntry(string Section, string Mask, string Name, string Value)
{
    public const string Global = "global";

    /// <summary>The <see cref="Rank"/> of a section that names one daemon.</summary>
    public const int OwnRank = 2;

    private const string StorePrefix = "config/";

    /// <summary>The entry's key in the config-key store.</summary>
    public string Key => StorePrefix + Who + "/" + Name;

    /// <summary>The section and mask, as <c>config set</c> takes them.</summary>
    public string Who => Mask.Length == 0 ? Section : Section + "/" + Mask;

    /// <summary>The section's precedence: 0 for global, 1 for a daemon type, and 2 for one daemon. The highest wins.</summary>
    public int Rank => Section switch
    {
        Global => 0,
        _ when Section.Contains('.', StringComparison.Ordinal) => OwnRank,
        _ => 1,
    };

    /// <summary>Returns null if the key is not that of an option.</summary>
    public static ConfigEntry? FromStore(string key, string value)
    {
        if (!key.StartsWith(StorePrefix, StringComparison.Ordinal)
            || key[StorePrefix.Length..].Split('/') is not [var section, .. var rest])
        {
            return null;
        }

        var masks = rest.TakeWhile(static part => part.Contains(':', StringComparison.Ordinal)).ToList();
        var name = string.Join('/', rest.Skip(masks.Count));
        return name.Length == 0 ? null : new ConfigEntry(section, string.Join('/', masks), name, value);
    }

    /// <summary>Splits a target at its first slash into the section and the mask.</summary>
    public static (string Section, string Mask) SplitWho(string who)
    {
        var slash = who.IndexOf('/', StringComparison.Ordinal);
        return slash < 0 ? (who, "") : (who[..slash], who[(slash + 1)..]);
    }

    /// <summary>
    /// Returns false if the section is not <c>global</c>, a daemon type or an entity name, or if the mask is malformed.
    /// </summary>
    public static bool TryParseWho(string who, out string section, out string mask)
    {
        (section, mask) = SplitWho(who);
        var isMask = section.Length == who.Length || mask.Split('/').All(static part => part.Contains(':', StringComparison.Ordinal));
        return isMask && (section == Global
            || (EntityTypeNames.TryParse(section, out var type) && type != EntityType.Auth)
            || (EntityName.TryParse(section, out var name) && name.Type != EntityType.Auth));
    }

    /// <summary>
    /// Returns the entries that apply to an entity, by option name. The most specific entry wins: first the entity's own section,
    /// and then the narrowest mask, whether it is in the global section or in that of a daemon type.
    /// </summary>
    public static SortedDictionary<string, ConfigEntry> Resolve(
        IEnumerable<ConfigEntry> entries, EntityName entity, CrushMap? crush, string hostName = "")
    {
        var resolved = new SortedDictionary<string, ConfigEntry>(StringComparer.Ordinal);

        // Finding a location walks the CRUSH tree, which only masks need.
        var own = entries.Where(entry => entry.IsFor(entity)).ToList();
        var location = new DaemonLocation(entity, hostName, own.Exists(static entry => entry.Mask.Length > 0) ? crush : null);
        foreach (var entry in own.Where(entry => location.Fits(entry.Mask))
            .OrderBy(static entry => entry.Rank == OwnRank)
            .ThenByDescending(entry => location.Width(entry.Mask))
            .ThenBy(static entry => entry.Rank)
            .ThenBy(static entry => entry.Section.Length))
        {
            resolved[entry.Name] = entry;
        }

        return resolved;
    }

    /// <summary>Whether the entry's section matches the entity. The mask is not checked.</summary>
    public bool IsFor(EntityName entity) =>
        Section == Global || Section == entity.Type.ToName() || Section == entity.ToString()
        || (Rank == OwnRank && entity.ToString().StartsWith(Section + ".", StringComparison.Ordinal));
}
