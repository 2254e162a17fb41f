using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Runs;

internal sealed class LogRouter(HostEnvironment env) : IDisposable
{
    private readonly ModuleLogFiles _files = new(env.Options.LogDirectory, env.Backend.Identity.ManagerId);

    /// <summary>Sends a module's log line to the destinations in its options, in addition to the manager's log.</summary>
    public void Route(ModuleAgent agent, ModuleLogLine line)
    {
        static bool IsTrue(string? text) => OptionText.Read("bool", text ?? "")?.Text == "true";
        var prefix = StoreKey.PrefixOf(agent.Name);
        if (IsTrue(env.Backend.Options.GetValueOrDefault(prefix + "log_to_file")))
        {
            _files.Write(agent.Name, line);
        }

        string? Option(string name) => env.Backend.Options.GetValueOrDefault(prefix + name) ?? agent.Current?.Options.Default(name)?.Text;
        if (!IsTrue(Option("log_to_cluster")) || line.Level < ModuleLogLine.Parse(Option("log_to_cluster_level") ?? "info"))
        {
            return;
        }

        var level = line.Level >= LogLevel.Error ? "error" : ModuleLogLine.Name(line.Level);
        var text = ControlCharacters.ReplaceForLog(line.Text);
        if (agent.Plugin is not { IsCephPlugin: true })
        {
            agent.Log.Cluster.WriteOrDrop(env.Backend, new ClusterLogEntry("cluster", level, $"{agent.Name}: {text}"));
        }
        else if (line.Source is not (ModuleLog.HostSource or ModuleLog.LoadSource or ModuleLog.ReloadSource or "stdout" or "stderr"))
        {
            agent.Log.Cluster.WriteOrDrop(env.Backend, new ClusterLogEntry(agent.Name, level, text));
        }
    }

    public void Dispose() => _files.Dispose();
}
