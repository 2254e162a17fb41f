namespace MgrPlatform.Commands;

/// <summary>What <see cref="CommandValidator"/> refuses. Each value includes the checks of those before it.</summary>
public enum ArgumentChecks
{
    /// <summary>A required argument that is missing, and an empty value that would widen the command.</summary>
    Presence,

    /// <summary>A number outside its declared range. Daemons store it, and a full ratio of 85 lets an OSD fill its disk.</summary>
    Ranges,

    /// <summary>A value that cannot be converted to its JSON type.</summary>
    Types,

    /// <summary>A value outside its declared choices, characters or syntax.</summary>
    Values,

    /// <summary>A required list without elements, which Ceph's CLI cannot send.</summary>
    All,
}
