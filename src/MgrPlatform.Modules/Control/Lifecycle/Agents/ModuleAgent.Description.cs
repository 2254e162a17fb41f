using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <content>A module's declarations before it is enabled, so that its options can be set and its commands give a hint.</content>
internal sealed partial class ModuleAgent
{
    private ModuleDescription? _description;

    public ModuleDescription? Description => Volatile.Read(ref _description);

    /// <summary>The declarations of the loaded code, or else of the code that was loaded last.</summary>
    public ModuleDeclarations Declarations => Loaded?.Declarations ?? Description?.Declarations ?? ModuleDeclarations.None;

    /// <summary>Null while it has never declared any.</summary>
    public OptionTable? Options =>
        Loaded?.Options ?? (Declarations.Options is { IsEmpty: false } declared ? new OptionTable(Name, declared) : null);

    /// <summary>It is not enabled, and the version on disk has not been inspected yet, or another attempt is due.</summary>
    public bool IsUnknown => State == ModuleState.Disabled && Plugin is { Problem: null } plugin
        && Description?.IsCurrent(plugin.Stamp, _env.Clock()) != true;

    /// <summary>It is not enabled, and only an earlier host has inspected it.</summary>
    public bool IsUnverified => State == ModuleState.Disabled && Plugin is { Problem: null } && Description is { IsStored: true };

    /// <summary>Why the code on disk would not run if it were enabled; empty when no reason is known.</summary>
    public string KnownProblem => Plugin is { } plugin
        ? plugin.Problem ?? OutdatedCode.FindRefusal(plugin)
            ?? (Description is { } known && known.Stamp == plugin.Stamp ? known.Problem : "")
        : "";

    /// <summary>The code that <see cref="Declarations"/> come from, unless it has changed since or its options are not known.</summary>
    public Plugin? DeclaredBy =>
        Loaded?.Plugin ?? (Plugin is { } found && Description?.Stamp == found.Stamp && !Declarations.Options.IsEmpty ? found : null);

    /// <summary>For each stored value that the module cannot use, the effect and the remedy. Each follows the module's name.</summary>
    public IEnumerable<string> DescribeInvalidOptions()
    {
        if (DeclaredBy is not { } plugin || !HasOptionsIn(OptionsFor(plugin)))
        {
            return [];
        }

        // A module for ceph-mgr can read any value of its own options.
        var own = !plugin.IsCephPlugin && Options is { } table
            ? InvalidOption.FindAll(table, Name, OptionsFor(plugin), _env.Backend.Identity.ManagerId)
            : [];
        var effect = Current switch
        {
            null => "does not work",
            { Runner.Confinement: null } => "still runs, with its previous limits and without a sandbox, but cannot start again",
            _ => "still runs with its previous limits and sandbox, but cannot start again",
        };
        return own.Select(option => $"does not work: {Describe(option)}")
            .Concat(DescribeInvalidRestrictions(plugin, Declarations).Select(problem => $"{effect}: {problem}"));
    }

    /// <inheritdoc cref="HostOptions.FindInvalidRestrictions"/>
    public IEnumerable<string> DescribeInvalidRestrictions(Plugin plugin, ModuleDeclarations declarations) =>
        HostOptions.FindInvalidRestrictions(Name, declarations.Options, OptionsFor(plugin)).Select(Describe);

    /// <summary>The module works with these values, because stopping it would do more harm than a log with other lines.</summary>
    public IEnumerable<string> DescribeInvalidLogOptions() => Loaded is { } run && HasOptionsIn(_env.Backend.Options)
        ? OptionTable.EveryModule.Select(option => run.Options.CheckForHost(Name, option.Name, _env.Backend.Options))
            .OfType<InvalidOption>().Select(Describe)
        : [];

    public void Remember(ModuleDescription description) => Volatile.Write(ref _description, description);

    /// <summary>Takes a description that an earlier host stored, unless the module has been loaded meanwhile.</summary>
    public void Recall(ModuleDescription stored) => Interlocked.CompareExchange(ref _description, stored, null);

    /// <summary>The health checks ask about every module in each turn, and most modules have no stored value.</summary>
    private bool HasOptionsIn(KeySnapshot stored) => stored.Below(StoreKey.PrefixOf(Name)).Any();

    private string Describe(InvalidOption option) => $"{option.Problem}; {_shared.Secrets.AdviseOn(option, "mgr", isNewCode: false)}";
}
