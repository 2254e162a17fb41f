namespace MgrPlatform.Wire.Primitives;

/// <summary>The type of a daemon or client. As a bit mask, it selects the services for which tickets are requested.</summary>
[Flags]
public enum EntityType : uint
{
    None = 0,
    Monitor = 0x01,
    Mds = 0x02,
    Osd = 0x04,
    Client = 0x08,
    Manager = 0x10,
    Auth = 0x20,
}
