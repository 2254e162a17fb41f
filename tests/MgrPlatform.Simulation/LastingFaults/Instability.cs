namespace MgrPlatform.Simulation.LastingFaults;

/// <summary>A fault that comes and goes for as long as a scenario lasts.</summary>
public enum Instability
{
    None,
    FlappingLink,
    RestartLoop,

    /// <summary>The monitor exits at its first write, and its supervisor starts it again.</summary>
    FullDisk,
}
