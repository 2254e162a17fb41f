using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Processes;
using MgrPlatform.Modules.Runtimes.Confined;
using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Basics.CallParameters;

namespace MgrPlatform.Modules.Calls;

/// <summary>Clients of the cluster that a module has itself.</summary>
internal sealed class RadosCalls(HostEnvironment env, ModuleClients clients, ModuleModes modes, ReaderKeys readerKeys, RunFolder runFolder)
    : IHostFeature
{
    public void Register(FeatureRegistry registry)
    {
        // A standby's clients change nothing, but the monitors must know them as soon as the manager is active.
        registry.AddCall("get_rados", GetRadosAsync, onStandby: true);
        registry.AddCall("register_client", RegisterClientAsync, onStandby: true);
        registry.AddCall("unregister_client", UnregisterClientAsync, onStandby: true);
        registry.RunEnded += modes.Logins.Forget;
    }

    private async Task<Action<Utf8JsonWriter>?> GetRadosAsync(
        ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        RequireRados(caller);
        var host = env.Options.Rados ?? throw new ModuleCallException(
            -Errno.NotSupported, "librados is not available, because this host has no cluster");

        // The runner of a Ceph module asks at every start, for the path of ceph.conf, so a manager refuses only its connection.
        if (caller.Plugin.IsCephPlugin && env.Options.IsSidecar)
        {
            RefuseIfObserved(caller);
        }

        var module = caller.Agent.Name;
        var getsHostKey = !Flag(parameters, ConfinedCalls.Marker)
            && (caller.Plugin.IsCephPlugin || modes.Logins.TryGrantHostKey(module, caller.Run, () => modes.IsObserved(module)));
        var login = getsHostKey ? WithReadableConfiguration(host) : await readerKeys.LoginAsync(module, host, cancellationToken);
        return writer =>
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
        };
    }

    private RadosLogin WithReadableConfiguration(RadosLogin login) => login.Configuration is { } path && !RadosFiles.CanChildRead(path)
        ? login with { Configuration = RadosFiles.Write(runFolder.FullName, $"{login.Cluster}.conf", login.ConfigurationContent.Span) }
        : login;

    private async Task<Action<Utf8JsonWriter>?> RegisterClientAsync(ModuleCalls caller, JsonElement parameters, CancellationToken _)
    {
        RequireRados(caller);
        caller.UsesStorage = true;
        if (Flag(parameters, ConfinedCalls.Marker) || modes.Logins.IsReader(caller.Agent.Name, caller.Run))
        {
            return null; // A reader needs no fencing, and must not be able to have an address of its choice blocklisted.
        }

        RefuseIfObserved(caller); // The runner closes a connection that it cannot register, before the module gets it.
        await clients.AddAsync(caller.Agent.Name, caller.Run, Client(caller, parameters), Flag(parameters, "replace"));
        return null;
    }

    private async Task<Action<Utf8JsonWriter>?> UnregisterClientAsync(ModuleCalls caller, JsonElement parameters, CancellationToken _)
    {
        RequireRados(caller);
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

    private void RefuseIfObserved(ModuleCalls caller)
    {
        if (modes.IsObserved(caller.Agent.Name))
        {
            throw new ModuleCallException(
                -Errno.NotSupported,
                $"librados is not available in observe mode; to allow it, run: {modes.ActCommand(caller.Agent.Name)}");
        }
    }

    private static void RequireRados(ModuleCalls caller)
    {
        if (!caller.Plugin.Capabilities.Rados)
        {
            throw caller.Deny("connect to the cluster with librados", "\"rados\": true");
        }
    }
}
