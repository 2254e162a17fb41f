using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>A part of the module host. It gets what it needs through its constructor, and registers what it provides.</summary>
internal interface IHostFeature
{
    void Register(FeatureRegistry registry);
}

/// <summary>Work that the host starts in a module. An upgrade is rolled back if it makes such work fail.</summary>
internal interface IBackgroundWork
{
    /// <summary>The names of the work whose last run failed, as given to <see cref="FailureTracker.NoteWorkFailure"/>.</summary>
    IEnumerable<string> FindFailing(ModuleAgent agent);

    /// <summary>The module has work that cannot run yet, so its code has not been tried.</summary>
    bool IsHeldBack(ModuleAgent agent);

    /// <summary>None of the module's work is in progress, and no result waits to be stored.</summary>
    Task<bool> IsSettledAsync(string module);
}

/// <summary>A <see cref="CommandException"/> becomes the command's error.</summary>
internal delegate Task<CommandResult> CommandHandler(CommandRequest request, CancellationToken cancellationToken);

/// <param name="What">Ends the summary "3 mgr modules …".</param>
internal sealed record CheckKind(string Code, string What, HealthSeverity Severity = HealthSeverity.Warning)
{
    public static CheckKind Limit { get; } = new("MGR_MODULE_LIMIT", "are over a limit");

    public static CheckKind Change { get; } = new("MGR_MODULE_CHANGE", "have an unfinished change of options or data");
}

/// <summary>The host's extension points. Features fill it before the host starts; after that it is only read.</summary>
internal sealed class FeatureRegistry(ICallGuard guard)
{
    public Dictionary<string, CommandHandler> Commands { get; } = [];

    /// <summary>Each wraps the commands that modules handle.</summary>
    public List<Func<ModuleAgent, Func<Task<CommandResult>>, Task<CommandResult>>> CommandFilters { get; } = [];

    /// <summary>The filter gets the method of each call of a runner, and returns why it is refused, or null.</summary>
    public Func<string, string?>? CallFilter { get; set; }

    public CallTable Calls { get; } = new(guard);

    /// <summary>By method: called after the response to a runner's call was queued.</summary>
    public Dictionary<string, Action<ModuleCalls, JsonElement>> AfterCalls { get; } = [];

    public Dictionary<string, Action<ModuleCalls, JsonElement>> Notifications { get; } = [];

    public Dictionary<string, Func<Document?>> Documents { get; } = [];

    public List<DeclarationSection> Sections { get; } = [];

    public List<RecordSet> Records { get; } = [];

    /// <summary>The last steps of a purge, for what is not one of the module's records. The next manager may repeat them.</summary>
    public List<Func<string, PendingChange, CancellationToken, Task>> PurgeSteps { get; } = [];

    public List<IBackgroundWork> BackgroundWork { get; } = [];

    /// <summary>
    /// Each starts what is due at <c>WorkNow</c>, and returns its next due time: a past time while work is in progress, null for none.
    /// </summary>
    public List<Func<Task<DateTimeOffset?>>> TimedWork { get; } = [];

    public List<(CheckKind Kind, Func<IEnumerable<string>> FindDetails)> Checks { get; } = [];

    public List<(string Name, Action Run)> Steps { get; } = [];

    /// <summary>Returns the installed packages, which take precedence over the plugin paths.</summary>
    /// <remarks>The argument is true before a scan, which must not find a package whose files were deleted.</remarks>
    public Func<bool, MirrorState> FollowPackages { get; set; } = static _ => new([], [], [], []);

    /// <summary>Why a plugin must not start in place of the module's installed package; null if it may.</summary>
    public Func<Plugin, string?> FindPackageVeto { get; set; } = static _ => null;

    /// <summary>Handles the parameters of <c>call_route</c> for an author's tools, which run no <c>rest</c> module.</summary>
    public Func<JsonElement, byte[], CancellationToken, Task<ToolResponse>>? Request { get; set; }

    /// <summary>Awaited when the host stops, after <see cref="HostSignals.Stopping"/> and while the modules still run.</summary>
    public List<Func<Task>> BeforeDrain { get; } = [];

    /// <summary>Awaited when the modules have stopped, in reverse order of registration.</summary>
    public List<Func<Task>> AfterDrain { get; } = [];

    // Add to the following with +=. They are called on any thread and must not wait.
    public Action<ModuleAgent>? ModuleChanged { get; set; }

    /// <summary>The host has become active, and the manager has not reported to the monitors yet.</summary>
    public Action? Activated { get; set; }

    public Action<ModuleCalls, ModuleDeclarations>? RunLoaded { get; set; }

    /// <summary>Gets the module.</summary>
    public Action<string>? RunStarted { get; set; }

    /// <summary>Gets the module and the run's number.</summary>
    public Action<string, int>? RunEnded { get; set; }

    /// <summary>An exception that no caller sees. Gets the module, the failed method and the masked traceback.</summary>
    public Action<string, string, string>? Crashed { get; set; }

    /// <summary>Called before the modules are notified.</summary>
    public Action? OptionsChanged { get; set; }

    public Action<ImmutableArray<string>>? StoreChanged { get; set; }

    public void AddCommand(string prefix, Func<CommandRequest, CommandResult> handler) =>
        Commands.Add(prefix, (request, _) => Task.FromResult(handler(request)));

    /// <summary>Handles every command in the host's table that begins with these words.</summary>
    public void AddCommands(string words, CommandHandler handler)
    {
        var prefixes = CommandCatalog.ModuleHost.Declarations.Select(static command => command.Prefix);
        foreach (var prefix in prefixes.Where(prefix => $"{prefix} ".StartsWith($"{words} ", StringComparison.Ordinal)))
        {
            Commands.Add(prefix, handler);
        }
    }

    /// <summary>The host's loop calls it when it is woken, and once a second. The check is raised while it has details.</summary>
    public void AddCheck(CheckKind kind, Func<IEnumerable<string>> findDetails) => Checks.Add((kind, findDetails));

    /// <summary>The host's loop runs it on each turn, also on a standby. It must not wait.</summary>
    public void AddStep(string name, Action step) => Steps.Add((name, step));

    /// <summary>What a module gets for this name. The backend comes first, because a dev cluster can replace any document.</summary>
    public Document? FindDocument(IModuleBackend backend, string name) =>
        backend.FindDocument(name) ?? Documents.GetValueOrDefault(name)?.Invoke();
}
