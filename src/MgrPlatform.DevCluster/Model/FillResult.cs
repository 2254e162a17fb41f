namespace MgrPlatform.DevCluster.Model;

/// <summary>The outcome of a simulated client's writes.</summary>
/// <param name="Written">In bytes.</param>
/// <param name="Obstacle">What blocked the rest, for the user; null if nothing did.</param>
public readonly record struct FillResult(long Written, string? Obstacle);
