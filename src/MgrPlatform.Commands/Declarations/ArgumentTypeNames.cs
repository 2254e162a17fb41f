using System.Collections.Frozen;

namespace MgrPlatform.Commands;

/// <summary>Converts between <see cref="ArgumentType"/> and the type names in declarations.</summary>
public static class ArgumentTypeNames
{
    private static readonly FrozenDictionary<string, ArgumentType> ByName =
        Enum.GetValues<ArgumentType>().ToFrozenDictionary(Name, StringComparer.Ordinal);

    /// <summary>All type names, for error messages.</summary>
    public static string All { get; } = string.Join(", ", Enum.GetValues<ArgumentType>().Select(Name));

    public static string Name(ArgumentType type) => type == ArgumentType.Uuid ? "CephUUID" : "Ceph" + type;

    public static bool TryParse(string name, out ArgumentType type) => ByName.TryGetValue(name, out type);
}
