using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Data.Basics.CallParameters;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>Clients of the cluster that a module has itself.</summary>
internal sealed class RadosCalls(HostEnvironment env, ModuleClients clients, ModuleModes modes, ModuleKeys keys, RunFolder runFolder)
    : IHostFeature
{
    private static readonly TimeSpan ListingTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ListingPoll = TimeSpan.FromMilliseconds(50);

    public void Register(FeatureRegistry registry)
    {
        // A standby's clients change nothing, but the monitors must know them as soon as the manager is active.
        registry.Calls.AddPlanned("get_rados", CallEffect.Connection, Needs.Rados, PlanLogin);
        registry.Calls.AddPlanned("register_client", CallEffect.Connection, Needs.Rados, PlanRegistration);
        registry.Calls.Add("unregister_client", CallEffect.Connection, Needs.Rados, UnregisterClientAsync);
        registry.RunEnded += modes.Logins.Forget;
        registry.RunEnded += keys.Remove;
    }

    private CallPlan PlanLogin(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var host = env.Options.Rados ?? throw new ModuleCallException(
            -Errno.NotSupported, "librados is not available, because this host has no cluster");
        var key = ChooseKey(caller, Flag(parameters, ConfinedCalls.Marker));

        // The runner of a Ceph module asks at every start, for the path of ceph.conf, so a manager refuses only its connection.
        var needsActMode = key == RadosKey.Writer || (caller.Plugin.IsCephPlugin && env.Options.IsSidecar);
        Task<RpcReply> RunAsync() => LoginAsync(caller, key, host, cancellationToken);
        return needsActMode ? new CallPlan.Librados(RunAsync) : new CallPlan.Read(RunAsync);
    }

    /// <summary>In observe mode, a module with a manifest gets a key that can only read.</summary>
    private RadosKey ChooseKey(ModuleCalls caller, bool isConfined)
    {
        var module = caller.Agent.Name;
        var inActMode = caller.Plugin switch
        {
            // Also without a sandbox, so that it stays within its pools.
            { IsCephPlugin: false, Capabilities.RadosWrite: true } => RadosKey.Writer,
            _ when isConfined => RadosKey.Reader,
            _ => RadosKey.Host,
        };
        return inActMode == RadosKey.Reader || caller.Plugin.IsCephPlugin
            ? inActMode
            : modes.Logins.Grant(module, caller.Run, () => modes.IsObserved(module) ? RadosKey.Reader : inActMode);
    }

    private async Task<RpcReply> LoginAsync(ModuleCalls caller, RadosKey key, RadosLogin host, CancellationToken cancellationToken)
    {
        var login = key == RadosKey.Host
            ? WithReadableConfiguration(host)
            : await keys.LoginAsync(caller, key, host, cancellationToken);
        return new RpcReply(writer =>
        {
            writer.WriteString("name", login.Name);
            writer.WriteString("cluster", login.Cluster);
            writer.WriteString("conf", login.Configuration);
            writer.WriteStartObject("options");
            foreach (var (name, value) in login.Options)
            {
                writer.WriteString(name, value);
            }

            writer.WriteEndObject();
        });
    }

    private RadosLogin WithReadableConfiguration(RadosLogin login) => login.Configuration is { } path && !RadosFiles.CanChildRead(path)
        ? login with { Configuration = RadosFiles.Write(runFolder.FullName, $"{login.Cluster}.conf", login.ConfigurationContent.Span) }
        : login;

    private CallPlan PlanRegistration(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        caller.UsesStorage = true;
        var key = modes.Logins.Find(caller.Agent.Name, caller.Run);
        if (key == RadosKey.Reader || (key != RadosKey.Writer && Flag(parameters, ConfinedCalls.Marker)))
        {
            // A reader needs no fencing, and must not be able to have an address of its choice blocklisted.
            return CallPlan.Reply(default);
        }

        // The runner closes a connection that it cannot register, before the module gets it.
        return new CallPlan.Librados(async () =>
        {
            var client = Client(caller, parameters);
            if (key == RadosKey.Writer)
            {
                ClientCheck.Require(client, env.Backend, clients.OfOthers(caller.Agent.Name));
            }

            await clients.AddAsync(caller.Agent.Name, caller.Run, client, Flag(parameters, "replace"));

            // A sidecar has stored the client by now. A standby's clients are listed only when it becomes active.
            if (key == RadosKey.Writer && !env.Options.IsSidecar && !caller.Agent.IsStandby)
            {
                await UntilListedAsync(caller, client, cancellationToken);
            }

            return default;
        });
    }

    /// <summary>A failover blocklists only the clients in the manager map. Any other could still write next to its successor.</summary>
    private async Task UntilListedAsync(ModuleCalls caller, ModuleClient client, CancellationToken cancellationToken)
    {
        var deadline = env.Clock() + ListingTimeout;
        while (!client.SplitAddresses().Select(ClientAddress.Parse).OfType<ClientAddress>().All(env.Backend.IsInManagerMap))
        {
            if (env.Clock() >= deadline)
            {
                await clients.RemoveAsync(caller.Agent.Name, caller.Run, client);
                throw new ModuleCallException(
                    -Errno.TryAgain,
                    $"the monitors have not registered the client '{client.Addresses}' within {ListingTimeout.TotalSeconds} s; try again");
            }

            await Task.Delay(ListingPoll, env.Time, cancellationToken);
        }
    }

    private async Task<Action<Utf8JsonWriter>?> UnregisterClientAsync(ModuleCalls caller, JsonElement parameters, CancellationToken _)
    {
        await clients.RemoveAsync(caller.Agent.Name, caller.Run, Client(caller, parameters));
        return null;
    }

    private static ModuleClient Client(ModuleCalls caller, JsonElement parameters)
    {
        var name = OptionalText(parameters, "name") ?? caller.Agent.Name;
        if (name.Length is 0 or > MaxNameLength)
        {
            throw new ModuleCallException(-Errno.Invalid, $"a client name must have 1 to {MaxNameLength} characters");
        }

        var addresses = Text(parameters, "addresses");
        return addresses.Length <= MaxMessageLength && AddressText.CheckVector(addresses) is not { Length: > 0 } error
            ? new ModuleClient(Line(name), addresses)
            : throw new ModuleCallException(-Errno.Invalid, $"'{Cut(addresses)}' is not a client address such as 10.0.0.1:0/123");
    }
}
