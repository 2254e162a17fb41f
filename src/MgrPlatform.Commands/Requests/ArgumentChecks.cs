namespace MgrPlatform.Commands;

/// <summary>What <see cref="CommandValidator"/> refuses. Each value includes the checks of those before it.</summary>
public enum ArgumentChecks
{
    /// <summary>A required argument that is missing, and an empty value that would widen the command.</summary>
    Presence,

    /// <summary>A value that cannot be converted to its JSON type, or is outside its declared range, choices or characters.</summary>
    Values,

    /// <summary>A required list without elements, which Ceph's CLI cannot send.</summary>
    All,
}
