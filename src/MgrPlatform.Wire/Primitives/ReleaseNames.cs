namespace MgrPlatform.Wire.Primitives;

/// <summary>Ceph's names for its releases.</summary>
public static class ReleaseNames
{
    // Indexed by release number; argonaut is 1.
    private static readonly string[] Names =
    [
        "unknown", "argonaut", "bobtail", "cuttlefish", "dumpling", "emperor", "firefly", "giant", "hammer", "infernalis", "jewel",
        "kraken", "luminous", "mimic", "nautilus", "octopus", "pacific", "quincy", "reef", "squid", "tentacle", "umbrella",
    ];

    public static string ToName(this Release release) =>
        (int)release < Names.Length ? Names[(int)release] : "unknown";
}
