using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>Checks a module's request for a listening socket, and takes the socket from its <see cref="KeptPorts"/>.</summary>
internal sealed class ListenCalls(ModuleDirectory modules) : IHostFeature
{
    public void Register(FeatureRegistry registry)
    {
        registry.Calls.Add(
            "listen", CallEffect.Connection, Needs.KeepPorts,
            static (caller, parameters, _) => new ValueTask<RpcReply>(Listen(caller, parameters)));
        registry.AddStep("ports", () =>
        {
            foreach (var agent in modules.All)
            {
                agent.Ports.Poll();
            }
        });
    }

    private static RpcReply Listen(ModuleCalls caller, JsonElement parameters)
    {
        caller.Agent.Ports.NoteRequest(caller);
        var endPoint = ReadEndPoint(parameters);
        if (!caller.Agent.Runs.TryFind(caller.Run, out var run))
        {
            throw KeptPorts.NotStarted();
        }

        // The kernel checks a grant only when a process binds, and the host is not in the sandbox.
        if (run.Runner.Confinement is { Sandbox.Listen: { IsAny: false } granted } sandbox && !granted.Numbers.Contains(endPoint.Port))
        {
            var denial = new Denial($"listen on port {endPoint.Port}", $"\"network\": {{\"listen\": [{endPoint.Port}]}}");
            throw new ModuleCallException(-Errno.AccessDenied, sandbox.Report(denial));
        }

        try
        {
            var (id, descriptor) = caller.Agent.Ports.Take(caller, run.Runner, endPoint);
            return new RpcReply(writer => writer.WriteNumber("id", id)) { Descriptor = descriptor };
        }
        catch (SocketException error)
        {
            throw new ModuleCallException(-error.NativeErrorCode, $"cannot listen on {endPoint}: {error.Message}");
        }
    }

    /// <summary>The host resolves no names, because a module without network access could send data in its DNS queries.</summary>
    private static IPEndPoint ReadEndPoint(JsonElement parameters)
    {
        var text = Text(parameters, "address");
        if (!IPAddress.TryParse(text, out var address))
        {
            throw new ModuleCallException(-Errno.Invalid, $"cannot listen on '{Line(text)}': it is not an IP address");
        }

        return Required(parameters, "port") is { ValueKind: JsonValueKind.Number } given && given.TryGetUInt16(out var port)
            ? new IPEndPoint(address, port)
            : throw new ModuleCallException(-Errno.Invalid, "the port must be a whole number from 0 to 65535");
    }
}
