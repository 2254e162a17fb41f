using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Cli.Dev;

/// <summary>The last line of a startup, for which people and scripts wait.</summary>
internal static class ReadyLine
{
    private const string Plain = "READY";

    /// <param name="program">What the user types before a command, with a final space; empty at a prompt.</param>
    /// <param name="endsPlain">Scripts may wait for a line that has only the word, so that follows in redirected output.</param>
    public static string Of(IEnumerable<ModuleStatus> modules, string program, bool endsPlain)
    {
        var failed = modules.Where(HasFailed).Select(static module => module.Name).ToList();
        if (failed.Count == 0)
        {
            return Plain;
        }

        var name = failed is [var only] ? only : "NAME";
        var line = $"{Plain}, but {failed.Count} of the modules failed: {string.Join(", ", failed)}; see '{program}module logs {name}'";
        return endsPlain && Console.IsOutputRedirected ? $"{line}\n{Plain}" : line;
    }

    private static bool HasFailed(ModuleStatus module) =>
        module is { State: ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported }
            or { State: ModuleState.Starting, Restarts: > 0 };
}
