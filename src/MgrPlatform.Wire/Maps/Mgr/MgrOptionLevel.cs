namespace MgrPlatform.Wire.Maps.Mgr;

/// <summary>The level of an option, which indicates its intended audience.</summary>
public enum MgrOptionLevel : byte
{
    Basic = 0,
    Advanced = 1,
    Developer = 2,
}
