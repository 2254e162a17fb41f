using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Options;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>What a module declares when it is loaded: section 3.2 of the runner protocol.</summary>
/// <param name="Reason">Why it cannot run; empty when it can.</param>
/// <param name="Serves">It has a <c>serve</c> of its own to run.</param>
/// <param name="Warnings">The author's mistakes. The module still loads.</param>
public sealed record ModuleDeclarations(
    ImmutableArray<CommandDeclaration> Commands,
    ImmutableArray<OptionDeclaration> Options,
    ImmutableArray<string> NotifyTypes,
    bool CanRun,
    string Reason,
    bool Serves,
    ImmutableArray<string> Warnings)
{
    /// <summary>A module that declares nothing.</summary>
    public static ModuleDeclarations None { get; } = new([], [], [], true, "", false, []);

    /// <summary>It lacks something and was enabled by force: ceph-mgr runs its modules anyway.</summary>
    public bool RunsAnyway { get; init; }

    /// <summary>It can return its state when it is shut down for a reload.</summary>
    public bool ExportsState { get; init; }

    /// <summary>It accepts the state of the run that it replaces.</summary>
    public bool ImportsState { get; init; }

    /// <summary>It has a step that converts stored data of an earlier version.</summary>
    public bool MigratesStore { get; init; }

    /// <summary>It mounts a web application, which is a part of its start.</summary>
    public bool HasMounts { get; init; }

    /// <summary>The methods for other modules that change nothing.</summary>
    public ImmutableArray<string> ReadOnlyMethods { get; init; } = [];

    /// <summary>False for the substitute of a module that did not load.</summary>
    public bool AreFromRunner => !Json.IsEmpty;

    /// <summary>Those of the warnings that report a mistake which drops a command, such as a decorator without parentheses.</summary>
    internal ImmutableArray<string> LostCommands { get; init; } = [];

    /// <summary>The runner's message; empty if these declarations are not to be stored.</summary>
    internal ImmutableArray<byte> Json { get; init; } = [];

    /// <summary>The runner's advice about code that works.</summary>
    internal ImmutableArray<string> Notes { get; init; } = [];

    internal ImmutableArray<string> CompilerWarnings { get; init; } = [];

    /// <summary>Those of the warnings that report a misspelled property.</summary>
    internal ImmutableArray<string> Misspellings { get; init; } = [];

    /// <inheritdoc cref="Misspellings.Ignored"/>
    internal ImmutableArray<string> IgnoredProperties { get; init; } = [];

    /// <summary>What the registered features have read, each with the name of its section.</summary>
    internal ImmutableArray<(string Section, IDeclaredItem Item)> Items { get; init; } = [];

    /// <summary>One line for each schedule, route and metric.</summary>
    public IEnumerable<(string Kind, string Text)> ListFeatures() =>
        Items.OrderByDescending(static entry => entry.Section, StringComparer.Ordinal).Select(static entry =>
            (entry.Section.TrimEnd('s'), ModuleText.OneLine($"{entry.Item.Summary}  {entry.Item.Description}").TrimEnd()));

    internal IEnumerable<T> All<T>() => Items.Select(static entry => entry.Item).OfType<T>();

    internal IEnumerable<IDeclaredItem> In(DeclarationSection section) =>
        Items.Where(entry => entry.Section == section.Name).Select(static entry => entry.Item);
}
