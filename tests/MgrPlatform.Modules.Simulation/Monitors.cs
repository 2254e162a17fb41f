using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Simulation.Model;

namespace MgrPlatform.Modules.Simulation;

/// <summary>The cluster's store, its enabled modules and its choice of the active manager.</summary>
internal sealed class Monitors(World world)
{
    /// <summary>The keys outside <c>mgr/</c>, which no manager caches.</summary>
    private readonly SortedDictionary<string, byte[]> _chunks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TimeSpan> _lastChanges = [];
    private Task _lastCommit = Task.CompletedTask;
    private uint _epoch;

    public event Action<BackendEvent>? Changed;

    public Outage Outage { get; } = new();

    public DocumentSet Documents { get; } = new();

    public KeySnapshot Store { get; private set; } = KeySnapshot.Empty;

    public KeySnapshot Options { get; private set; } = KeySnapshot.Empty;

    public ImmutableSortedSet<string> Enabled { get; private set; } = [];

    public Term? Active { get; private set; }

    /// <summary>Like ceph-mon, they commit a write of a manager that has been replaced since it sent it.</summary>
    public bool AcceptsLateWrites { get; set; }

    /// <summary>The number of changes of keys and options.</summary>
    public long Commits { get; private set; }

    /// <summary>The last commit that a manager has had a reply for. Its successor begins with at least that one.</summary>
    public long Acknowledged { get; set; }

    public string KeysOf(string module) => StoreContent.Describe(Store.Below(StoreKey.PrefixOf(module)));

    /// <summary>When a key or an option with the module's name in it last changed.</summary>
    public TimeSpan LastChangeOf(string module) => _lastChanges.GetValueOrDefault(module);

    /// <summary>Changes are applied in order. One that was sent is applied even if its sender has stopped waiting.</summary>
    public Task CommitAsync(Action change)
    {
        return _lastCommit = ApplyAsync(_lastCommit);

        async Task ApplyAsync(Task previous)
        {
            await world.DelayUpToAsync(0.1);
            await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Outage.WhenUp;
            change();
        }
    }

    public void Set(string key, string? value)
    {
        var module = key.StartsWith(PackageRecords.ModulePrefix, StringComparison.Ordinal) ? key.Split('/')[^1] : null;
        var old = module is null ? null : FindInstallation(module);
        NoteCommit(key);
        Store = Store.With(key, value);
        if (value?.Contains("migrating_from", StringComparison.Ordinal) == true && !AcceptsLateWrites)
        {
            Acknowledged = Commits; // A limit of the host, which the README describes.
        }

        if (module is not null && FindInstallation(module) is { } record)
        {
            world.Upgrades.RecordChanged(module, old, record);
        }

        world.History.Jobs.Observe(key);
        Changed?.Invoke(new BackendEvent.StoreChanged([key]));
    }

    public void SetOption(string key, string? value)
    {
        world.History.Note($"the option {key} is {value ?? "reset"}");
        NoteCommit(key);
        Options = Options.With(key, value);
        Changed?.Invoke(new BackendEvent.OptionsChanged([key]));
    }

    public CommandResult RunKeyCommand(string prefix, string key, ReadOnlyMemory<byte> input)
    {
        switch (prefix)
        {
            case "config-key set":
                NoteChange(key);
                _chunks[key] = input.ToArray();
                return CommandResult.Done;
            case "config-key rm":
                NoteChange(key);
                _chunks.Remove(key);
                return CommandResult.Done;
            case "config-key get":
                return _chunks.TryGetValue(key, out var chunk)
                    ? new CommandResult(0, chunk, "")
                    : CommandResult.Failure(Errno.NotFound, "the key does not exist");
            case "config-key dump":
                var found = _chunks.Keys.Where(name => name.StartsWith(key, StringComparison.Ordinal));
                return CommandResult.Success(JsonSerializer.Serialize(found.ToDictionary(static name => name, static _ => "binary")));
            default:
                throw new NotSupportedException(prefix);
        }
    }

    public void SetEnabled(string module, bool isEnabled)
    {
        Enabled = isEnabled ? Enabled.Add(module) : Enabled.Remove(module);
        Changed?.Invoke(new BackendEvent.ModulesChanged());
    }

    public Installation? FindInstallation(string module) => new PackageRecords(Store).Find(module);

    public void Fail(Term term)
    {
        Active = Active == term ? null : Active;
        term.End(isFailover: true);
        UpdateManagerMap();
    }

    /// <summary>The manager notices only later that it was replaced, so its modules run next to those of its successor.</summary>
    public async Task FailUnnoticedAsync(Term term)
    {
        world.History.Count("unnoticed failovers");
        Active = null;
        UpdateManagerMap();
        await world.DelayUpToAsync(world.OneIn(8) ? 45 : 6);
        term.End(isFailover: true);
    }

    public void UpdateManagerMap()
    {
        var terms = world.Managers.Select(static manager => manager.Term).OfType<Term>()
            .Where(static term => !term.IsEnding && !term.WasReplaced).ToList();
        if (Active is null && terms.Count > 0 && !Outage.IsDown)
        {
            Active = terms[0];
            Active.Activate(++_epoch);
        }

        var standbys =
            from term in terms
            where term != Active
            let modules = term.Reported.Select(static module => new { name = module.Name, can_run = module.CanRun })
            select new { name = term.Manager.Name, available_modules = modules };
        Documents.Publish("osd_map", "{}"u8.ToArray());
        Documents.Publish("mgr_map", JsonSerializer.SerializeToUtf8Bytes(new { standbys }));
    }

    public void UpdateHealth()
    {
        var json = world.Storage.IsDown ? """{"checks": {"PG_AVAILABILITY": {}}}""" : """{"checks": {}}""";
        Documents.Publish("health", JsonSerializer.SerializeToUtf8Bytes(new { json }));
    }

    private void NoteCommit(string key)
    {
        Commits++;
        NoteChange(key);
    }

    private void NoteChange(string key)
    {
        foreach (var module in key.Split('/').Where(world.Models.ContainsKey))
        {
            _lastChanges[module] = world.Time.Now;
        }
    }
}
