namespace MgrPlatform.Modules.Features.Reports;

/// <summary>What a module adds to one of its health checks for the console. Ceph's health checks have no place for it.</summary>
internal sealed record HealthAdvice(string Explanation, string Remedy);
