namespace MgrPlatform.PluginSdk;

/// <summary>One health check that the module raises.</summary>
/// <param name="Code">Its name in capitals: <c>HELLO_TOO_LOUD</c>.</param>
/// <param name="Summary">One line for <c>ceph -s</c>.</param>
public sealed record ModuleHealthCheck(string Code, string Summary)
{
    /// <summary>True for HEALTH_ERR, false for HEALTH_WARN.</summary>
    public bool IsError { get; init; }

    /// <summary>The number of affected items.</summary>
    public long Count { get; init; } = 1;

    /// <summary>The lines for <c>ceph health detail</c>.</summary>
    public IReadOnlyList<string> Detail { get; init; } = [];

    /// <summary>What the check means, as plain text for the console.</summary>
    public string? Explanation { get; init; }

    /// <summary>What the operator should do, as plain text for the console.</summary>
    public string? Remedy { get; init; }
}
