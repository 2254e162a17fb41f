using System.Collections.Frozen;
using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Runs.Declarations;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

/// <summary>The commands of the host and its modules, and the owner of each. Thread-safe.</summary>
internal sealed partial class ModuleCommandTable(TimeProvider time, ILogger logger)
{
    private static readonly CommandTable Own =
        CommandTable.Empty.With(CommandTable.HostOwner, CommandCatalog.ModuleHost.Declarations).Table;

    private readonly Lock _tableLock = new();
    private CommandTable _replied = Own; // The commands of the host and of the running modules.
    // The declarations of the running modules.
    private readonly SortedDictionary<string, ImmutableArray<CommandDeclaration>> _declared = new(StringComparer.Ordinal);
    private CommandTable _offered = CommandTable.Empty; // The commands that the other modules would have if they were enabled.
    private CommandTable _elsewhere = CommandTable.Empty; // The commands of the previous manager's modules.
    private FrozenSet<string> _monitors = []; // The commands that the monitors handle themselves.
    private ImmutableSortedSet<string> _missing = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private CommandTable _table = Own;
    private bool _isTakingOver;

    /// <summary>The host's own commands and those of all modules, enabled or not.</summary>
    public CommandTable Table => Volatile.Read(ref _table);

    /// <summary>
    /// The manager has become active and its modules are still loading. It publishes its commands after a few seconds in any case, so
    /// those of the previous manager stay listed meanwhile: clients would otherwise refuse them as unknown.
    /// </summary>
    public bool IsTakingOver
    {
        get
        {
            // A reader that sees the end of the failover must also see the table that goes with it.
            lock (_tableLock)
            {
                return _isTakingOver;
            }
        }

        set
        {
            lock (_tableLock)
            {
                _isTakingOver = value;
                Join();
            }
        }
    }

    /// <summary>A previous manager has published the commands of Ceph's modules. The balancer is always on in every release.</summary>
    public bool HasInheritedCephCommands => Volatile.Read(ref _elsewhere).Find("balancer status") is not null;

    /// <summary>Modules that an operator has enabled and this manager does not have.</summary>
    public ImmutableSortedSet<string> Missing
    {
        get => Volatile.Read(ref _missing);
        set
        {
            lock (_tableLock)
            {
                Volatile.Write(ref _missing, value);
                Join();
            }
        }
    }

    /// <summary>
    /// Sets the commands that clients know. A module command named like a monitor command would shadow it in every client, so it is not
    /// listed. A previous manager's command stays listed while a module is missing, so that its sender gets an explanation.
    /// </summary>
    public void SetClusterCommands(CommandTable commands, Func<string, ModuleAgent?> findModule)
    {
        ImmutableArray<CommandEntry> hidden;
        lock (_tableLock)
        {
            _monitors = commands.Entries.Where(static entry => (entry.Flags & CommandFlags.Manager) == 0)
                .Select(static entry => entry.Prefix).ToFrozenSet(StringComparer.Ordinal);
            _elsewhere = new CommandTable(commands.Entries
                .Where(static entry => (entry.Flags & CommandFlags.Manager) != 0)
                .Select(static entry => entry with { Owner = CommandTable.MissingOwner }));
            hidden = [.. _replied.Entries.Where(IsHidden)];
            Join();
        }

        foreach (var entries in hidden.GroupBy(static entry => entry.Owner))
        {
            if (findModule(entries.Key) is { } agent)
            {
                Refuse(agent, [.. entries.Select(static entry => TakenByCluster(entry.Prefix))]);
            }
        }
    }

    public void SwitchCommands(ModuleAgent agent, ModuleDeclarations declarations)
    {
        string[] refusals;
        lock (_tableLock)
        {
            _declared[agent.Name] = declarations.Commands;
            var change = _replied.With(agent.Name, declarations.Commands);
            _replied = change.Table;
            HandOver();
            _offered = _offered.Without(agent.Name);
            refusals = ListRefusals(agent.Name, change);
            Join();
        }

        Refuse(agent, refusals);
    }

    /// <summary>The reason for each of these commands that the module cannot provide at present.</summary>
    public string[] FindRefusals(string module, ImmutableArray<CommandDeclaration> commands)
    {
        lock (_tableLock)
        {
            return ListRefusals(module, _replied.With(module, commands));
        }
    }

    public void WithdrawCommands(ModuleAgent agent)
    {
        lock (_tableLock)
        {
            _declared.Remove(agent.Name);
            _replied = _replied.Without(agent.Name);
            HandOver();
            _offered = _offered.With(agent.Name, agent.Declarations.Commands).Table;
            Join();
        }
    }

    /// <summary>The module's folder is gone. While the module is missing, its commands stay listed and report that.</summary>
    public void ForgetCommands(ModuleAgent agent)
    {
        lock (_tableLock)
        {
            _elsewhere = _elsewhere.Or(CommandTable.Empty.With(CommandTable.MissingOwner, agent.Declarations.Commands).Table);
            _offered = _offered.Without(agent.Name);
            Join();
        }
    }

    /// <summary>Lists the commands of disabled modules. A client that sends one learns how to enable the module.</summary>
    public void OfferCommands(IEnumerable<ModuleAgent> agents)
    {
        lock (_tableLock)
        {
            foreach (var agent in agents.Where(agent => agent.Plugin is not null && !_replied.Has(agent.Name)))
            {
                _offered = _offered.With(agent.Name, agent.Declarations.Commands).Table;
            }

            Join();
        }
    }

    private static string TakenByCluster(string prefix) =>
        $"'{prefix}' is a built-in cluster command, so a module cannot provide it; choose another name";

    private string[] ListRefusals(string module, CommandTableChange change) =>
    [
        .. change.Refusals.Select(static refusal => refusal.Reason),
        .. change.Table.Entries.Where(entry => entry.Owner == module && IsHidden(entry))
            .Select(static entry => TakenByCluster(entry.Prefix)),
    ];

    private bool IsHidden(CommandEntry entry) => entry.Owner != CommandTable.HostOwner
        && (_monitors.Contains(entry.Prefix) || CommandCatalog.Manager.Table.Find(entry.Prefix) is not null);

    /// <summary>Gives the commands that one module has released to a running module that was refused them.</summary>
    private void HandOver()
    {
        foreach (var (module, commands) in _declared)
        {
            if (_replied.Entries.Count(entry => entry.Owner == module) < commands.Length)
            {
                _replied = _replied.With(module, commands).Table;
            }
        }
    }

    private void Refuse(ModuleAgent agent, string[] reasons)
    {
        foreach (var reason in reasons)
        {
            agent.Log.Write(LogLevel.Error, "host", reason);
            CommandRefused(logger, agent.Name, reason);
        }

        if (reasons.Length > 0)
        {
            var count = reasons.Length > 1 ? $"{reasons.Length} commands were refused (see 'module logs'), first: " : "";
            agent.Account.SetLastError(count + reasons[0], time.GetUtcNow());
        }
    }

    private void Join()
    {
        var table = _replied.Or(_offered);
        if (table.Entries.Any(IsHidden))
        {
            table = new CommandTable(table.Entries.Where(entry => !IsHidden(entry)));
        }

        Volatile.Write(ref _table, _missing.IsEmpty && !_isTakingOver ? table : table.Or(_elsewhere));
    }

    // Not an error here, because the module's own log has it as one.
    [LoggerMessage(EventId = 4010, Level = LogLevel.Information, Message = "Module {Module}: a command was refused: {Reason}")]
    private static partial void CommandRefused(ILogger logger, string module, string reason);
}
