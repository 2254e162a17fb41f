using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>The modules that were found or are enabled. Thread-safe, with one writer.</summary>
internal sealed class ModuleDirectory
{
    private volatile ImmutableSortedDictionary<string, ModuleAgent> _agents =
        ImmutableSortedDictionary.Create<string, ModuleAgent>(StringComparer.Ordinal);

    /// <summary>Sorted by name.</summary>
    public IEnumerable<ModuleAgent> All => _agents.Values;

    public ModuleAgent? Find(string name) => _agents.GetValueOrDefault(name);

    /// <summary>The module in the command's argument <c>module</c>.</summary>
    public ModuleAgent NamedBy(CommandRequest request) => Find($"{request.Command["module"]}")
        ?? throw new CommandException(Errno.NotFound, $"there is no module '{request.Command["module"]}'; 'module ls' lists them");

    public ModuleAgent[] NamedOrAll(CommandRequest request) => request.Command.ContainsKey("module") ? [NamedBy(request)] : [.. All];

    public void Add(ModuleAgent agent) => _agents = _agents.SetItem(agent.Name, agent);

    public void Remove(ModuleAgent agent) => _agents = _agents.Remove(agent.Name);

    public void Notify(BackendEvent.Notified notified)
    {
        foreach (var agent in All)
        {
            agent.Current?.Notifications.Offer(notified);
        }
    }
}
