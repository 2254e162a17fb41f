namespace MgrPlatform.Wire.Messages.Mon;

/// <summary>The severity of a cluster log entry.</summary>
public enum LogLevel : ushort
{
    Debug = 0,
    Information = 1,
    Security = 2,
    Warning = 3,
    Error = 4,
}
