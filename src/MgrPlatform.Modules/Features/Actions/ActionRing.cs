using System.Globalization;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>
/// The latest actions of one module, and which of their pages must be stored. The pages reuse a fixed set of keys, so the log is bounded
/// without ever deleting a key. Not thread-safe.
/// </summary>
internal sealed class ActionRing
{
    public const int Capacity = 500;

    // One more than the capacity needs: the newest page replaces the oldest while it is still almost empty.
    private const int Slots = (Capacity / ActionPage.Length) + 1;

    private readonly ModuleAction?[] _actions = new ModuleAction?[Slots * ActionPage.Length];
    private readonly HashSet<int> _unsaved = [];
    private long _last;

    /// <param name="pages">In any order.</param>
    public ActionRing(IEnumerable<ActionPage> pages)
    {
        var actions = pages.SelectMany(static page => page.Actions).Where(static one => one is { Number: > 0 and < long.MaxValue / 2 });
        foreach (var action in actions.OrderBy(static action => action.Number))
        {
            _actions[IndexOf(action.Number)] = action;
            _last = action.Number;
        }

        var lastChange = Latest().LastOrDefault(static action => action.Result is ModuleAction.Observed or ModuleAction.Succeeded);
        Pretense = lastChange?.Result == ModuleAction.Observed ? Pretense.Unknown : Pretense.None;
    }

    public bool HasUnsaved => _unsaved.Count > 0;

    /// <summary>Actions that observe mode has held back since this manager became active.</summary>
    public long ObservedCount { get; private set; }

    /// <summary>Covers the time since the module was last switched to act mode. It is not stored.</summary>
    public Pretense Pretense { get; set; }

    /// <summary>Oldest first.</summary>
    public ModuleAction[] Latest() =>
        [.. _actions.OfType<ModuleAction>().Where(action => action.Number > _last - Capacity).OrderBy(static action => action.Number)];

    /// <returns>The action with its number.</returns>
    public ModuleAction Add(ModuleAction action)
    {
        action = action with { Number = ++_last };
        ObservedCount += action.Result == ModuleAction.Observed ? 1 : 0;
        Put(action);
        return action;
    }

    /// <summary>Does nothing if the action has left the log meanwhile.</summary>
    public void Update(ModuleAction action)
    {
        if (_actions[IndexOf(action.Number)]?.Number == action.Number)
        {
            Put(action);
        }
    }

    /// <summary>The pages that changed since the last call.</summary>
    public List<UnsavedPage> TakeUnsaved()
    {
        List<UnsavedPage> pages = [.. _unsaved.Select(slot => new UnsavedPage(slot, PageIn(slot)))];
        _unsaved.Clear();
        return pages;
    }

    public void MarkUnsaved(int slot) => _unsaved.Add(slot);

    private static int IndexOf(long number) => (int)((number - 1) % (Slots * ActionPage.Length));

    private void Put(ModuleAction action)
    {
        var index = IndexOf(action.Number);
        _actions[index] = action;
        _unsaved.Add(index / ActionPage.Length);
    }

    private ModuleAction[] PageIn(int slot) => [.. _actions.Skip(slot * ActionPage.Length).Take(ActionPage.Length).OfType<ModuleAction>()];

    internal sealed record UnsavedPage(int Slot, ModuleAction[] Actions)
    {
        public string Key => Slot.ToString(CultureInfo.InvariantCulture);
    }
}
