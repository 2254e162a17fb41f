using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Options;

namespace MgrPlatform.Modules.Lifecycle;

/// <content>What the module offers, known before it is enabled: its options can be set first, and its commands say what to do.</content>
internal sealed partial class ModuleAgent
{
    private Description? _description;

    /// <summary>Of what is loaded; else of what was loaded last.</summary>
    public ModuleDeclarations Declarations =>
        Loaded?.Declarations ?? Volatile.Read(ref _description)?.Declarations ?? ModuleDeclarations.None;

    /// <summary>Null while it has never declared any.</summary>
    public OptionTable? Options =>
        Loaded?.Options ?? (Declarations.Options is { IsEmpty: false } declared ? new OptionTable(Name, declared) : null);

    /// <summary>It is not enabled, and nobody has looked yet at what is on disk now.</summary>
    public bool IsUnknown => State == ModuleState.Disabled && Plugin is { Problem: null } plugin
        && Volatile.Read(ref _description)?.Stamp != plugin.Stamp;

    /// <summary>Why the code on disk would not run if it were enabled; empty when no reason is known.</summary>
    private string KnownProblem => Plugin?.Problem
        ?? (Volatile.Read(ref _description) is { } known && known.Stamp == Plugin?.Stamp ? known.Problem : "");

    public void Remember(Plugin plugin, ModuleDeclarations declarations, string problem = "") =>
        Volatile.Write(ref _description, new Description(plugin.Stamp, declarations, problem));

    private sealed record Description(ulong Stamp, ModuleDeclarations Declarations, string Problem);
}
