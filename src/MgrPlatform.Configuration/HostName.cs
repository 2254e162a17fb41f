namespace MgrPlatform.Configuration;

/// <summary>The host name that Ceph uses for <c>$host</c> and for <c>host:</c> masks.</summary>
public static class HostName
{
    /// <summary>
    /// The host name without its domain. In a Kubernetes pod, whose own name changes with each start, it is the node's name.
    /// </summary>
    public static string WithoutDomain =>
        (Environment.GetEnvironmentVariable("NODE_NAME") is { Length: > 0 } node ? node : Environment.MachineName).Split('.')[0];
}
