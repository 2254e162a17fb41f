namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>A PG's status in its OSD's scrub queue.</summary>
public enum ScrubStatus : ushort
{
    Unknown = 0,
    NotQueued = 1,
    Active = 2,
    Scheduled = 3,
    Queued = 4,
    Blocked = 5,
}
