using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle.Data;
using MgrPlatform.Modules.Sandbox;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Creates agents. Only this folder reads its members.</summary>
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
