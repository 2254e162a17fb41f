using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>The modules that were found or are enabled. Thread-safe, with one writer.</summary>
internal sealed class ModuleDirectory
{
    private volatile ImmutableSortedDictionary<string, ModuleAgent> _agents =
        ImmutableSortedDictionary.Create<string, ModuleAgent>(StringComparer.Ordinal);

    // Each step of the host's loop visits all modules, and the dictionary's enumerator would be most of its cost.
    private volatile ModuleAgent[] _all = [];

    /// <summary>Sorted by name.</summary>
    public IReadOnlyList<ModuleAgent> All => _all;

    public ModuleAgent? Find(string name) => _agents.GetValueOrDefault(name);

    /// <summary>The module in the command's argument <c>module</c>.</summary>
    public ModuleAgent NamedBy(CommandRequest request) => Find($"{request.Command["module"]}")
        ?? throw new CommandException(Errno.NotFound, $"there is no module '{request.Command["module"]}'; 'module ls' lists them");

    public ModuleAgent[] NamedOrAll(CommandRequest request) => request.Command.ContainsKey("module") ? [NamedBy(request)] : [.. All];

    /// <returns>The warning for stopping a module; null if no enabled module's manifest requires it.</returns>
    public string? WarnOfDependents(string module, IEnumerable<string> enabled)
    {
        var dependents = string.Join(", ", enabled.Where(name => name != module && Requires(Find(name))));
        return dependents.Length == 0 ? null : $"{module} is required by {dependents}, which may fail now that it is not enabled";

        bool Requires(ModuleAgent? agent) => agent?.Plugin?.Manifest?.Requires.Modules.Any(required => required.Name == module) == true;
    }

    public void Add(ModuleAgent agent) => Replace(_agents.SetItem(agent.Name, agent));

    public void Remove(ModuleAgent agent) => Replace(_agents.Remove(agent.Name));

    public void Notify(BackendEvent.Notified notified)
    {
        foreach (var agent in All)
        {
            agent.NotifiedRun?.Notifications.Offer(notified);
        }
    }

    private void Replace(ImmutableSortedDictionary<string, ModuleAgent> agents)
    {
        _agents = agents;
        _all = [.. agents.Values];
    }
}
