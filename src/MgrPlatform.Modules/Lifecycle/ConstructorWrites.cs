namespace MgrPlatform.Modules.Lifecycle;

/// <summary>What happens when a constructor writes to its store or options, and another run of the module may still write too.</summary>
internal enum ConstructorWrites
{
    /// <summary>The write does not return. The other run is stopped, and the module is loaded again on the final data.</summary>
    LoadAlone,

    /// <summary>It is stored at once, unless it could hide a write of the other run. Then it is like <see cref="LoadAlone"/>.</summary>
    AtOnce,

    /// <summary>It returns at once, and is stored in the run's turn. A failed load therefore stores nothing.</summary>
    Deferred,
}
