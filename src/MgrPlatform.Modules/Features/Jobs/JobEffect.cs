using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Features.Jobs;

internal closed record JobEffect
{
    /// <summary>The machine has one of these in progress at a time, and waits for its result.</summary>
    public closed record StoreOperation : JobEffect;

    public sealed record Load : StoreOperation;

    /// <summary>Succeeds only if the next manager will see the record.</summary>
    public sealed record Save(JobRecord Job) : StoreOperation;

    public sealed record Remove(JobRecord Job) : StoreOperation;

    /// <summary>Asks the monitors whether this manager is still active.</summary>
    public sealed record Confirm : StoreOperation;

    /// <summary>Calls the job's step, or its clean-up if it is being cancelled.</summary>
    public sealed record Call(JobRecord Job) : JobEffect;

    /// <summary>Notifies the call in progress that its job was cancelled. The call decides when it ends.</summary>
    public sealed record NotifyCancelled(string Id) : JobEffect;

    public sealed record Reply(JobRequest Request, CommandResult Result) : JobEffect;
}
