using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Features.Jobs;

internal closed record JobInput
{
    public sealed record Tick : JobInput;

    public sealed record Requested(JobRequest Request) : JobInput;

    /// <summary>The store has a job that was not loaded, such as a late write of the previous manager.</summary>
    public sealed record Outdated : JobInput;

    public sealed record Loaded(IReadOnlyList<JobRecord> Jobs) : JobInput;

    /// <summary>A save, a removal or a confirmation has succeeded.</summary>
    public sealed record StoreSucceeded : JobInput;

    /// <summary>A write may have been committed nevertheless.</summary>
    public sealed record StoreFailed(CommandResult Error) : JobInput;

    /// <param name="Step">Null if the call did not start, or a reload or stop interrupted it.</param>
    public sealed record CallEnded(string Id, JobStep? Step) : JobInput;
}
