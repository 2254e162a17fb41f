using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Runtimes.JavaScript;
using MgrPlatform.Modules.Runs.Runtimes.Python;

namespace MgrPlatform.Modules.Runs.Runtimes;

/// <summary>Finds the interpreter while a cluster starts, because a version manager's shim takes up to half a second.</summary>
public static class InterpreterLookup
{
    /// <summary>Runs the plugin's interpreter lookup early. Hosts in this process reuse the result and report any error.</summary>
    public static Task AskAheadAsync(Plugin plugin, string python, string node) => Task.Run(() => plugin switch
    {
        { Manifest: { Sandbox: not null, Interpreter: not null } } => null, // It must run only inside the sandbox.
        { Language: PluginLanguage.Python } =>
            Interpreter.Find(plugin.Manifest?.Interpreter ?? PythonSearch.Choose(python), PythonPlanner.Question),
        { Language: PluginLanguage.JavaScript, Manifest: { Engine: not ScriptEngine.Jint } manifest } =>
            Interpreter.Find(manifest.Interpreter ?? node, NodePlanner.Question),
        _ => null,
    });
}
