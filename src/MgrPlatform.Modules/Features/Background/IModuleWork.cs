namespace MgrPlatform.Modules.Features.Background;

/// <summary>The state machines that a <see cref="WorkLoop"/> drives, grouped by module. Only that loop uses these members.</summary>
internal interface IModuleWork
{
    /// <summary>The modules that have machines, or may need one.</summary>
    IEnumerable<string> Modules { get; }

    /// <summary>Nothing is left to store, so the host may stop.</summary>
    bool IsFlushed { get; }

    /// <summary>Creates, advances and drops the machines of one module.</summary>
    /// <returns>How long they can wait for the next tick; null if only an event can change them.</returns>
    TimeSpan? Tick(string module);
}
