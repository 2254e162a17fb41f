namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>One transmission of a command to one manager.</summary>
internal sealed record Attempt(Order Order, Term Term)
{
    /// <summary>Its place in <see cref="Expectation.Acted"/>.</summary>
    public ulong Bit { get; set; }

    public bool IsResent { get; set; }

    /// <summary>A write to the monitors has failed meanwhile, so an error does not show whether it takes effect.</summary>
    public bool HasMetFailure { get; set; }
}
