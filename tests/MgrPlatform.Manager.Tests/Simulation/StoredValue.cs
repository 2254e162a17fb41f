using System.Globalization;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>What the simulated module stores.</summary>
/// <param name="Term">The epoch of the map that activated the writer.</param>
internal readonly record struct StoredValue(uint Term, int Number)
{
    public static StoredValue Parse(string? text) => text?.Split(':') is [var term, var number]
        ? new StoredValue(uint.Parse(term, CultureInfo.InvariantCulture), int.Parse(number, CultureInfo.InvariantCulture))
        : default;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Term}:{Number}");
}
