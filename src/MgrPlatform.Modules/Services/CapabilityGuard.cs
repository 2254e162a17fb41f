using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Services;

/// <summary>What is denied to a module is counted, and says what to add to its manifest.</summary>
internal sealed class CapabilityGuard(ModuleAgent agent, Plugin plugin)
{
    public void RequireDocument(string name)
    {
        if (!plugin.Capabilities.AllowsDocument(name))
        {
            throw Deny($"read '{name}'", $"\"documents\": [\"{name}\"]");
        }
    }

    public ModuleCallException Deny(string what, string add)
    {
        agent.Account.CountDenied(what);
        agent.Log.Write(LogLevel.Warning, "host", $"denied: {what}; add {add} to \"capabilities\" in plugin.json if it should be allowed");
        return new ModuleCallException(
            -Errno.AccessDenied, $"module '{agent.Name}' may not {what}; add {add} to \"capabilities\" in its plugin.json");
    }
}
