namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>What the autoscaler does about a pool's PG count.</summary>
public enum PgAutoscaleMode : byte
{
    Off = 0,
    Warn = 1,
    On = 2,
}

/// <summary>Ceph's names for <see cref="PgAutoscaleMode"/>.</summary>
public static class PgAutoscaleModes
{
    public static string ToName(this PgAutoscaleMode mode) => mode switch
    {
        PgAutoscaleMode.Off => "off",
        PgAutoscaleMode.Warn => "warn",
        PgAutoscaleMode.On => "on",
        _ => "???",
    };

    /// <returns>Null if <paramref name="name"/> is not the name of a mode.</returns>
    public static PgAutoscaleMode? Find(string? name) => name switch
    {
        "off" => PgAutoscaleMode.Off,
        "warn" => PgAutoscaleMode.Warn,
        "on" => PgAutoscaleMode.On,
        _ => null,
    };
}
