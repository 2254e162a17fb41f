namespace MgrPlatform.Manager.Placement.Assessments;

/// <summary>The cluster before a change, apart from its OSD map.</summary>
internal sealed record Baseline(ClusterUsage Usage, OsdSettings Settings, Func<int, string?> HostnameOf, bool IsStale);
