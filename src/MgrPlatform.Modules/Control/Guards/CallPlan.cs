using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;

namespace MgrPlatform.Modules.Control.Guards;

/// <summary>
/// What a valid call is going to do. A handler only returns the plan. The host decides whether and when the plan's delegate runs.
/// </summary>
/// <param name="Effect">It must not exceed the effect in the call's registration.</param>
internal closed record CallPlan(CallEffect Effect)
{
    public static CallPlan Reply(RpcReply reply) => new Read(() => Task.FromResult(reply));

    /// <summary>With these parameters, the call changes nothing.</summary>
    public sealed record Read(Func<Task<RpcReply>> Run) : CallPlan(CallEffect.Read);

    /// <summary>Opens a librados connection that can write. Observe mode refuses it, because the host cannot see its use.</summary>
    public sealed record Librados(Func<Task<RpcReply>> Run) : CallPlan(CallEffect.Connection);

    /// <summary>A write to the module's store or options. The reply is sent when it is stored.</summary>
    /// <param name="Write">It must not be cancellable, because the next run needs to know when it is over.</param>
    public sealed record OwnWrite(Func<Task> Write, RpcReply Result = default) : CallPlan(CallEffect.OwnData);

    /// <summary>Any other change of the module's own data, such as the start of a job.</summary>
    /// <param name="What">Completes the sentence "The module …".</param>
    public sealed record OwnChange(string What, Func<Task<RpcReply>> Run) : CallPlan(CallEffect.OwnData);

    /// <summary>A change that appears in the action log. In observe mode it is only recorded, and its result is an empty success.</summary>
    /// <param name="Finish">Makes the reply. Its task includes the wait for the run's turn.</param>
    public sealed record Change(ActionText Text, Func<Task<CommandResult>> Send, Func<Task<CommandResult>, Task<RpcReply>> Finish)
        : CallPlan(CallEffect.Change)
    {
        /// <summary>Set for a command that may also be a read. Observe mode refuses it, because an empty result would mislead.</summary>
        public string? UnclassifiedPrefix { get; init; }
    }

    /// <summary>Calls a method of another module that may change something. In observe mode it is recorded, and returns null.</summary>
    public sealed record RemoteChange(string Module, string Method, Func<Task<RpcReply>> Run) : CallPlan(CallEffect.Change);

    /// <summary>An HTTP request for another module. Its route is known only when a run of that module takes the request.</summary>
    /// <param name="Run">Gets the guard for a route that writes, which takes the route's description and throws in observe mode.</param>
    public sealed record Route(string Module, bool IsGet, Func<Action<string>, Task<RpcReply>> Run) : CallPlan(CallEffect.Change);
}
