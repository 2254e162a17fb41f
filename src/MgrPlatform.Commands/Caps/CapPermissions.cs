namespace MgrPlatform.Commands.Caps;

/// <summary>What a grant lets its holder do with a service.</summary>
[Flags]
public enum CapPermissions
{
    None = 0,
    Read = 2,
    Write = 4,
    Execute = 8,
    All = Read | Write | Execute,

    /// <summary><c>allow *</c>: all permissions, including any that are added later.</summary>
    Any = 0xff,
}
