namespace MgrPlatform.Modules.Features.Actions;

/// <summary>Whether a module's stored data may claim changes that observe mode has only pretended to make.</summary>
internal enum Pretense
{
    /// <summary>The module got no pretended success.</summary>
    None,

    /// <summary>It got one, and has stored nothing since.</summary>
    NothingStored,

    /// <summary>An earlier manager held its last change back. What the module has stored since is not recorded.</summary>
    Unknown,

    /// <summary>It got one, and has stored data since.</summary>
    Stored,
}
