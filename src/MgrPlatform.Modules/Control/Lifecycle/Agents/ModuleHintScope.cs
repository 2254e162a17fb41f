using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <param name="author">The module that suggests the command, or that the message is about.</param>
internal sealed class ModuleHintScope(ModuleAgent author, ModuleDirectory modules, HostEnvironment env) : IHintScope
{
    public bool HasModule(string name) => name == author.Name || (modules.Find(name) is { } other && IsMeant(other));

    public bool HasCommand(string command) =>
        Declares(author, command) || modules.All.Any(other => Declares(other, command) && IsMeant(other));

    private static bool Declares(ModuleAgent agent, string command) =>
        agent.Declarations.Commands.Any(declared => HostCommands.Begins(command, $"{declared.Prefix} "));

    private static bool ExistsInCeph(ModuleAgent agent) =>
        !agent.HasManifest || agent.Declarations.Commands.Any(static command => CommandNames.FindUnknown(command.Prefix) is null);

    /// <summary>If a module such as <c>prometheus</c> is disabled here, advice about it is meant for the one in ceph-mgr.</summary>
    private bool IsMeant(ModuleAgent other) => env.Backend.EnabledModules.Contains(other.Name) || !ExistsInCeph(other);
}
