using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Modules.Services.CallParameters;

namespace MgrPlatform.Modules.Services;

/// <content>Clients of the cluster that a module has itself.</content>
internal sealed partial class ModuleCalls
{
    private Action<Utf8JsonWriter> GetRados()
    {
        RequireRados();
        if (!plugin.IsCephPlugin)
        {
            RefuseIfObserved(); // The runner of a Ceph module asks at every start, for the path of ceph.conf.
        }

        var login = context.Options.Rados ?? throw new ModuleCallException(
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

    private Action<Utf8JsonWriter>? RegisterClient(JsonElement parameters)
    {
        RequireRados();
        RefuseIfObserved(); // The runner closes a connection that it cannot register, before the module gets it.
        context.Told.AddClient(agent.Name, run, Client(parameters), Flag(parameters, "replace"));
        return null;
    }

    private Action<Utf8JsonWriter>? UnregisterClient(JsonElement parameters)
    {
        RequireRados();
        context.Told.RemoveClient(agent.Name, run, Client(parameters));
        return null;
    }

    private ModuleClient Client(JsonElement parameters)
    {
        var name = OptionalText(parameters, "name") ?? agent.Name;
        if (name.Length is 0 or > LongestName)
        {
            throw new ModuleCallException(-Errno.Invalid, $"a client name must have 1 to {LongestName} characters");
        }

        var addresses = Text(parameters, "addresses");
        return addresses.Length <= LongestMessage && AddressText.CheckVector(addresses) is not { Length: > 0 } error
            ? new ModuleClient(Line(name), addresses)
            : throw new ModuleCallException(-Errno.Invalid, $"'{Cut(addresses)}' is not a client address such as 10.0.0.1:0/123");
    }

    private void RefuseIfObserved()
    {
        if (context.Modes.IsObserved(agent.Name))
        {
            throw new ModuleCallException(
                -Errno.NotSupported, $"librados is not available in observe mode; run 'ceph module mode {agent.Name} act' to allow it");
        }
    }

    private void RequireRados()
    {
        if (!Capabilities.Rados)
        {
            throw _guard.Deny("connect to the cluster with librados", "\"rados\": true");
        }
    }
}
