using System.Text.Json;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>Applies the manifest, observe mode and the turn in a reload. <see cref="FeatureRegistry"/> wraps every call in it.</summary>
internal interface ICallGuard
{
    /// <summary>Counts, logs and throws the denial, if there is one.</summary>
    void Require(ModuleCalls caller, JsonElement parameters, MissingCapability? missing);

    Task<RpcReply> RunAsync(ModuleCalls caller, JsonElement parameters, CallPlan plan, CancellationToken cancellationToken);
}
