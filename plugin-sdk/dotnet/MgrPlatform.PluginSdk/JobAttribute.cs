namespace MgrPlatform.PluginSdk;

/// <summary>
/// Marks the step of a job. After <see cref="ModuleJobs.StartAsync"/>, the manager calls it until it returns <see cref="JobStep.Done"/>,
/// across reloads and failovers. An interrupted step is repeated. The method can take a <see cref="Job"/> and a
/// <see cref="CancellationToken"/>, and returns a <see cref="JobStep"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class JobAttribute : Attribute
{
    /// <summary>The job's name. The default is the method's name in snake_case, without <c>Async</c>.</summary>
    public string? Name { get; init; }

    /// <summary>What the job does, in one sentence.</summary>
    public string Description { get; init; } = "";

    /// <summary>The name of a method to call when an operator cancels the job. It can take the same parameters as the step.</summary>
    public string? Cleanup { get; init; }

    /// <summary>How many jobs of this name can be in a step at once, up to 32. Those without it take turns with each other.</summary>
    public int Concurrency { get; init; }
}
