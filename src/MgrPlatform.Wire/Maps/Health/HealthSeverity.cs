namespace MgrPlatform.Wire.Maps.Health;

/// <summary>The severity of a health check. A lower value is more severe.</summary>
public enum HealthSeverity : byte
{
    Error = 0,
    Warning = 1,
    Ok = 2,
}
