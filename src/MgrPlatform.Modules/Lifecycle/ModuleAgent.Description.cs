using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Options;

namespace MgrPlatform.Modules.Lifecycle;

/// <content>A module's declarations before it is enabled, so that its options can be set and its commands give a hint.</content>
internal sealed partial class ModuleAgent
{
    private Description? _description;

    /// <summary>The declarations of the loaded code, or else of the code that was loaded last.</summary>
    public ModuleDeclarations Declarations =>
        Loaded?.Declarations ?? Volatile.Read(ref _description)?.Declarations ?? ModuleDeclarations.None;

    /// <summary>Null while it has never declared any.</summary>
    public OptionTable? Options =>
        Loaded?.Options ?? (Declarations.Options is { IsEmpty: false } declared ? new OptionTable(Name, declared) : null);

    /// <summary>It is not enabled, and the version on disk has not been inspected yet.</summary>
    public bool IsUnknown => State == ModuleState.Disabled && Plugin is { Problem: null } plugin
        && Volatile.Read(ref _description)?.Stamp != plugin.Stamp;

    /// <summary>Why the code on disk would not run if it were enabled; empty when no reason is known.</summary>
    private string KnownProblem => Plugin?.Problem
        ?? (Volatile.Read(ref _description) is { } known && known.Stamp == Plugin?.Stamp ? known.Problem : "");

    public void Remember(Plugin plugin, ModuleDeclarations declarations, string problem = "") =>
        Volatile.Write(ref _description, new Description(plugin.Stamp, declarations, problem));

    private sealed record Description(ulong Stamp, ModuleDeclarations Declarations, string Problem);
}
