using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Runs.Secrets;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>Creates agents. Only the life cycle reads its members.</summary>
internal sealed record AgentFactory(
    HostEnvironment Env, FeatureRegistry Features, ModuleCommandTable Commands, CallerSessions Sessions, ModuleSecrets Secrets,
    SandboxPlanner Sandboxes, RunLauncher Launcher, LogRouter Logs, ModuleClients Clients, ModuleDirectory Modules,
    PendingChanges Changes, PurgedFolders Purged)
{
    public ModuleAgent Create(string name, Plugin? plugin = null)
    {
        var agent = new ModuleAgent(name, this);
        agent.SetPlugin(plugin);
        return agent;
    }
}
