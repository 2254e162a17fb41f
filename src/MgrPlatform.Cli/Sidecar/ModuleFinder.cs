using MgrPlatform.CephTool.Words;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>
/// Finds the module that has a command. Commands are declared in code, so a module that is not cached is loaded, but not started.
/// </summary>
internal sealed class ModuleFinder
{
    private readonly RunArguments _line;
    private readonly string _scratch;
    private readonly WaitIndicator _waits;
    private readonly ILoggerFactory _loggers;
    private readonly List<ModuleCandidate> _candidates;
    private readonly Dictionary<ModuleCandidate, string> _problems = [];

    /// <param name="scratch">A temporary directory, for unpacked packages and the host's state.</param>
    public ModuleFinder(RunArguments line, string scratch, WaitIndicator waits, ILoggerFactory loggers)
    {
        (_line, _scratch, _waits, _loggers) = (line, scratch, waits, loggers);
        var unpacked = Path.Combine(scratch, "modules");
        var stem = Words is [var first, ..] ? first.Split('-')[0] : "";
        _candidates =
        [
            .. line.Provisional.ValuesOf("module").Select(path => ModuleCandidate.Given(path, unpacked))
                .Concat(ModuleCandidate.Shipped(unpacked))
                .DistinctBy(static module => module.Name)
                .OrderByDescending(static module => module.IsGiven)
                .ThenByDescending(module => !module.IsGiven && module.IsNamedBy(Words))
                .ThenByDescending(module => module.Name.StartsWith(stem, StringComparison.Ordinal)),
        ];
    }

    private IReadOnlyList<string> Words => _line.Provisional.Words;

    /// <summary>The commands of the modules that have been loaded or are cached.</summary>
    private CommandTable KnownCommands => _candidates.Aggregate(CommandTable.Empty, static (table, module) => table.Or(module.Commands));

    public ModuleHostOptions CreateHostOptions(CephArguments arguments) => new()
    {
        PluginPaths = [.. _candidates.Select(static module => module.Folder)],
        HasWorkingCopies = arguments.ValuesOf("from").Any(),
        StateDirectory = Path.Combine(_scratch, "state"),
        SdkDirectory = SdkDirectory.FullPath,
        Python = arguments.ValuesOf("python").LastOrDefault("python3"),
        Node = arguments.ValuesOf("node").LastOrDefault("node"),
        BuildSources = true,
        ScanInterval = TimeSpan.Zero,
        Hints = CommandHints.ForRun(RunArguments.SelectingOptions(arguments)),
    };

    /// <summary>Searches without a cluster.</summary>
    /// <param name="mayGuess">The caller starts the module anyway, so a likely one is returned without being loaded.</param>
    /// <returns>A module without declarations is a guess, or a given one that does not load. That one may load with a cluster.</returns>
    /// <exception cref="CommandLineException">A shipped module does not load, or no module has the command.</exception>
    public async Task<ModuleCandidate> FindOfflineAsync(bool mayGuess, CancellationToken cancellationToken)
    {
        var found = await SearchAsync(host: null, module => mayGuess && IsLikely(module), EndsSearch, cancellationToken);
        return found is { IsGiven: true } ? found : Require(found);
    }

    /// <exception cref="CommandLineException">The module does not load, or no module has the command.</exception>
    public async Task<ModuleCandidate> FindAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        _problems.Clear();
        return Require(await SearchAsync(host, static _ => false, EndsSearch, cancellationToken));
    }

    /// <summary>The commands for help and completion. The modules after the one that the words name are not loaded.</summary>
    public async Task<CommandTable> ListAsync(CancellationToken cancellationToken)
    {
        await SearchAsync(host: null, static _ => false, module => module.IsNamedBy(Words) || HasCommand(module), cancellationToken);
        return KnownCommands;
    }

    /// <returns>Null unless loading the module has failed.</returns>
    public CommandLineException? FindLoadError(ModuleCandidate module) => _problems.TryGetValue(module, out var problem)
        ? LoadReport.Failure(module.Name, problem)
        : null;

    private bool HasCommand(ModuleCandidate module) => module.Commands.FindLongestPrefix(Words) is not null;

    private bool EndsSearch(ModuleCandidate module) =>
        _problems.ContainsKey(module) ? module.IsGiven || module.IsNamedBy(Words) : HasCommand(module);

    private bool IsLikely(ModuleCandidate module) => module.IsNamedBy(Words)
        || (module.IsGiven && !_candidates.Exists(other => other != module && (other.IsGiven || other.IsNamedBy(Words))));

    private ModuleCandidate Require(ModuleCandidate? found)
    {
        if (found is null)
        {
            // The commands of a module that does not load are unknown, so it may be the one that has this command.
            var problems = _problems.Keys.Select(module => $"\n{FindLoadError(module)!.Message}");
            var options = ShellWords.Join(RunArguments.SelectingOptions(_line.Provisional));
            var program = _line.IsShortForm ? _line.Program : $"{_line.Program} {options}".TrimEnd();
            var message = Suggestions.ForModuleCommand(Words, KnownCommands, _line.IsShortForm, program) + string.Concat(problems);
            throw new CommandLineException(message, _line.IsShortForm ? ExitCode.Usage : Errno.Invalid);
        }

        return FindLoadError(found) is { } error ? throw error : found;
    }

    /// <param name="host">If it is null, a host without a cluster is started when a module must be loaded.</param>
    private async Task<ModuleCandidate?> SearchAsync(
        ModuleHost? host, Predicate<ModuleCandidate> isGuess, Predicate<ModuleCandidate> isLast, CancellationToken cancellationToken)
    {
        using var wait = _waits.Begin("the modules to list their commands");
        SidecarHost? offline = null;
        try
        {
            foreach (var module in _candidates)
            {
                if (module.Declarations is null && !_problems.ContainsKey(module))
                {
                    if (isGuess(module))
                    {
                        return module;
                    }

                    host ??= (offline = await StartOfflineAsync(cancellationToken)).Modules;
                    await LoadAsync(module, host, cancellationToken);
                }

                if (isLast(module))
                {
                    return module;
                }
            }

            return null;
        }
        finally
        {
            await (offline?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    private Task<SidecarHost> StartOfflineAsync(CancellationToken cancellationToken)
    {
        var options = new SidecarOptions(CreateHostOptions(_line.Provisional), StoreDirectory: null);
        return SidecarHost.StartAsync(new QuorumProbe([], IsFromMonMap: false), options, _loggers, cancellationToken);
    }

    private async Task LoadAsync(ModuleCandidate module, ModuleHost host, CancellationToken cancellationToken)
    {
        module.Unpack(cancellationToken);
        var loaded = await host.DescribeAsync(module.Name, cancellationToken);
        if (loaded.Problem is null || (module.IsGiven && GivenOption.MayFix(loaded)))
        {
            module.Remember(loaded.Declarations);
        }
        else
        {
            _problems[module] = loaded.Problem;
        }
    }
}
