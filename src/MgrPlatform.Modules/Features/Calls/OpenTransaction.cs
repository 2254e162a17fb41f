using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>A transaction that has its module's turn. Disposing it lets the next one begin.</summary>
internal sealed class OpenTransaction(long id, ModuleCalls caller, SemaphoreSlim turn, ITimer timer) : IDisposable
{
    public long Id => id;

    public ModuleCalls Caller => caller;

    public ModuleAgent Module => caller.Agent;

    /// <summary>Its function runs in a command or a route, and so uses up a part of the module's concurrency.</summary>
    public bool IsInRequest { get; init; }

    /// <summary>Why the host has aborted it, or null.</summary>
    public ModuleCallException? Refusal
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public void Dispose()
    {
        timer.Dispose();
        turn.Release();
    }
}
