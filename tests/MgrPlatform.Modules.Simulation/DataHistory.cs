using System.Globalization;
using System.Text;
using MgrPlatform.Modules.Lifecycle.Data;
using MgrPlatform.Modules.Storage;

namespace MgrPlatform.Modules.Simulation;

/// <summary>Checks that an export, an import or a restored copy is exactly a state that the module's store has had.</summary>
internal sealed class DataHistory(World world)
{
    private readonly HashSet<string> _states = [""];
    private readonly HashSet<string> _exported = [];

    /// <summary>The IDs of the changes for which an operator has accepted the loss of newer writes.</summary>
    private readonly HashSet<string> _discarding = [];

    /// <summary>Called after each commit of a run's write.</summary>
    public void NoteWrite(Code code)
    {
        if (code.Has(Traits.MigratesStore))
        {
            _states.Add(StateOf(code.Name));
        }
    }

    public void CheckExport(ReadOnlyMemory<byte> file)
    {
        var export = StoreExport.Parse(file);
        var state = Describe(export.Values.Select(static pair => KeyValuePair.Create(pair.Key, Encoding.UTF8.GetString(pair.Value))));
        world.History.Require(_states.Contains(state), "an export is not a state of the store", state);
        _exported.Add(state);
    }

    /// <summary>Called before each commit. The host deletes the record of a change when it has made it.</summary>
    public void Observe(string key, string? value)
    {
        if (!key.StartsWith(PendingChange.Records.Prefix, StringComparison.Ordinal) || key.Split('/') is not [_, _, var module, var id])
        {
            return;
        }

        if (value is not null && world.Operator.IsRestoring(module))
        {
            _discarding.Add(id);
        }
        else if (value is null && PendingChange.Find(world.Monitors.Store, module) is { Data: not null } change && change.Id == id)
        {
            CheckReplacement(module, isImport: change.Package is null, _discarding.Contains(id));
        }
    }

    private static string Describe(IEnumerable<KeyValuePair<string, string>> pairs) =>
        string.Join(' ', pairs.Select(static pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));

    private string StateOf(string module) => Describe(world.Monitors.Store.Below(StoreKey.PrefixOf(module)));

    private void CheckReplacement(string module, bool isImport, bool isRequested)
    {
        var state = StateOf(module);
        world.History.Count(isImport ? "imports" : isRequested ? "requested restores" : "automatic restores");
        world.History.Require((isImport ? _exported : _states).Contains(state), "replaced data is not a state of the store", state);

        // After an automatic restore, every acknowledged write must still be there.
        if (isImport || isRequested)
        {
            world.History.Replaced(module, Read($"count.{Read("layout") ?? 1}") ?? 0);
        }

        int? Read(string key) => world.Monitors.Store.TryGetValue(StoreKey.Of(module, key), out var text)
            ? int.Parse(text.Split('@')[0], CultureInfo.InvariantCulture)
            : null;
    }
}
