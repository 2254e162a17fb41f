using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Simulation;

/// <summary>Follows the packages' records, and checks the results of upgrades.</summary>
internal sealed class Upgrades(World world)
{
    /// <summary>When each version of a package left its module's record.</summary>
    private readonly Dictionary<string, TimeSpan> _dropped = [];

    /// <summary>The modules that were disabled during their watch, which therefore could not test them.</summary>
    private readonly HashSet<string> _untested = [];

    /// <summary>The last time at which a version was published or restored, or a migration made progress.</summary>
    public TimeSpan LastActivity { get; private set; }

    public void NoteActivity() => LastActivity = world.Time.Now;

    public void NoteDisabled(string module) => _untested.Add(module);

    public bool WasDroppedBefore(Code code, TimeSpan? time) => _dropped.TryGetValue($"{code.Version}", out var dropped) && dropped < time;

    /// <summary>The code cannot start on the stored data, however often it is tried.</summary>
    public bool IsDefective(Code code) => code.IsBroken || (code.Migration > Migration.IsSlow && IsMigrationDue(code));

    public bool IsMigrationDue(Code code)
    {
        var record = StoreVersionRecord.Records.Find(world.Monitors.Store, code.Name).Value;
        return (record?.MigratingFrom ?? record?.Version ?? 1) < code.StoreVersion;
    }

    public void RecordChanged(string module, Installation? old, Installation record)
    {
        NoteActivity();
        var code = world.Wanted[module] = world.Versions[record.Current.Version];
        world.History.Note($"the record of {module} has {code.Version}{(record.Watch is null ? "" : ", watched")}");
        world.History.Jobs.Upgraded(code);
        foreach (var package in old?.Packages ?? [])
        {
            _dropped[package.Version] = world.Time.Now;
        }

        foreach (var package in record.Packages)
        {
            _dropped.Remove(package.Version);
        }

        if (record.Watch is not null && old?.Watch?.Id != record.Watch.Id && world.Monitors.Enabled.Contains(module))
        {
            _untested.Remove(module);
        }

        if (old?.Watch is not null && record.Watch is null)
        {
            CheckWatchResult(code, isKept: old.Current.Version == record.Current.Version);
        }
    }

    public void CheckSuccessfulWait(string module)
    {
        world.History.Count("successful waits");
        var run = world.Runners.Find(other => other.Term.IsActive && other.Code == world.Wanted[module] && other.HasStarted);
        var hasServed = world.Time.Now - run?.StartedAt >= TimeSpan.FromSeconds(3);
        world.History.Require(hasServed, "'module wait' succeeds before the wanted code has served for 3 s", run?.ToString() ?? module);
        CheckStoredState(module);
    }

    /// <summary>For a module that is not being changed.</summary>
    public void CheckStoredState(string module)
    {
        var code = world.Wanted[module];
        var option = world.Monitors.Options.GetValueOrDefault(StoreKey.Of(module, Code.OptionName));
        var version = StoreVersionRecord.Records.Find(world.Monitors.Store, module).Value?.Version ?? 1;
        var isWhole = world.Operator.MayHaveOption(code, option) && version == code.StoreVersion && !IsMigrationDue(code);
        var detail = $"{module} {code.Version} has the option '{option}' and data of version {version}";
        world.History.Require(isWhole, "code, options and data are not all old or all new", detail);
    }

    private void CheckWatchResult(Code code, bool isKept)
    {
        world.History.Count(isKept ? "kept upgrades" : "undone upgrades");
        if (isKept && !_untested.Contains(code.Name))
        {
            world.History.Require(!code.IsBroken, "a watched upgrade keeps code that does not load", code.Version);
            var isRight = !IsMigrationDue(code) || world.Models[code.Name].MayKeepFailedMigration();
            world.History.Require(isRight, "a failed migration leaves the module down", $"{code.Name} {code.Version}");
        }
    }
}
