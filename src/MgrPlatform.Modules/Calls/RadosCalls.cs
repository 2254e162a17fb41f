using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Reports;
using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Basics.CallParameters;

namespace MgrPlatform.Modules.Calls;

/// <summary>Clients of the cluster that a module has itself.</summary>
internal sealed class RadosCalls(HostEnvironment env, RunReports reports, ModuleModes modes) : IHostFeature
{
    public void Register(FeatureRegistry registry)
    {
        // A standby's clients change nothing, but the monitors must know them as soon as the manager is active.
        registry.AddCall("get_rados", (caller, _) => GetRados(caller), onStandby: true);
        registry.AddCall("register_client", RegisterClient, onStandby: true);
        registry.AddCall("unregister_client", UnregisterClient, onStandby: true);
    }

    private Action<Utf8JsonWriter> GetRados(ModuleCalls caller)
    {
        RequireRados(caller);
        if (!caller.Plugin.IsCephPlugin)
        {
            RefuseIfObserved(caller); // The runner of a Ceph module asks at every start, for the path of ceph.conf.
        }

        var login = env.Options.Rados ?? throw new ModuleCallException(
            -Errno.NotSupported, "librados is not available, because this host has no cluster");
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

    private Action<Utf8JsonWriter>? RegisterClient(ModuleCalls caller, JsonElement parameters)
    {
        RequireRados(caller);
        RefuseIfObserved(caller); // The runner closes a connection that it cannot register, before the module gets it.
        reports.AddClient(caller.Agent.Name, caller.Run, Client(caller, parameters), Flag(parameters, "replace"));
        return null;
    }

    private Action<Utf8JsonWriter>? UnregisterClient(ModuleCalls caller, JsonElement parameters)
    {
        RequireRados(caller);
        reports.RemoveClient(caller.Agent.Name, caller.Run, Client(caller, parameters));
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
                $"librados is not available in observe mode; run 'ceph module mode {caller.Agent.Name} act' to allow it");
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
