namespace MgrPlatform.Modules.Simulation.Model;

/// <summary>One transmission of a command to one manager.</summary>
/// <param name="SeenVersion">What <c>module info</c> showed as installed just before it; null if that failed.</param>
internal sealed record Attempt(Order Order, Term Term, int? SeenVersion)
{
    /// <summary>Its place in <see cref="Expectation.Acted"/>.</summary>
    public ulong Bit { get; set; }

    public bool IsResent { get; set; }

    /// <summary>A write to the monitors has failed meanwhile, so an error does not show whether it takes effect.</summary>
    public bool HasMetFailure { get; set; }
}
