using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Plugins;

/// <summary>What one run of <c>mgrp module check</c> has found.</summary>
/// <param name="Denied">The capabilities that the module's calls lacked.</param>
internal sealed record CheckOutcome(Plugin Plugin, LoadResult Result, List<string> Problems, CapabilityEntry[] Denied)
{
    /// <summary>Writes the warnings and the problems to stderr, and returns the exit code.</summary>
    public int Report()
    {
        LoadReport.Print(Plugin.Name, Result);
        foreach (var problem in Problems)
        {
            Console.Error.WriteLine($"mgrp: {Plugin.Name}: {problem}");
        }

        return Problems.Count == 0 && Result.Errors.IsEmpty ? ExitCode.Success : ExitCode.Failure;
    }
}
