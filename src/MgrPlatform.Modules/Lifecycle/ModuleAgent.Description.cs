using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Services;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Lifecycle;

/// <content>What the module offers, known before it is enabled: its options can be set first, and its commands say what to do.</content>
internal sealed partial class ModuleAgent
{
    /// <summary>Runs that are to stay count from 1.</summary>
    public const int DescribingRun = 0;

    private Description? _description;

    /// <summary>Of what is loaded; else of what was loaded last.</summary>
    public ModuleDeclarations Declarations =>
        Loaded?.Declarations ?? Volatile.Read(ref _description)?.Declarations ?? ModuleDeclarations.None;

    /// <summary>It is not enabled, and nobody has looked yet at what is on disk now.</summary>
    public bool IsUnknown => _state == ModuleState.Disabled && Plugin is { Problem: null, Language: not PluginLanguage.DotNet } plugin
        && Volatile.Read(ref _description)?.Stamp != plugin.Stamp;

    /// <summary>Loads the module for a moment. One that does not load declares nothing: its fault is told when it is enabled.</summary>
    public async Task DescribeAsync(CancellationToken cancellationToken)
    {
        var plugin = Plugin!;
        var declarations = ModuleDeclarations.None;
        try
        {
            var start = new RunnerStart(plugin, DescribingRun, new ModuleCalls(_context, this, plugin, DescribingRun), Log);
            var runtime = _context.RuntimeFor(plugin);
            if (runtime.FindObstacle(start) is null)
            {
                await using var runner = await runtime.StartAsync(start, cancellationToken);
                Posix.Defer(runner.ProcessId!.Value);
                _context.AddCandidate(Name, runner);
                try
                {
                    declarations = await InitializeAsync(runner, start, describe: true, cancellationToken);
                }
                finally
                {
                    _context.RemoveCandidate(Name, runner);
                }
            }
        }
        catch (Exception error) when (error is RunnerStartException or IOException or UnauthorizedAccessException)
        {
            Log.Write(LogLevel.Debug, "host", $"it is not enabled, and would not load: {error.Message}");
        }
        finally
        {
            Volatile.Write(ref _description, new Description(plugin.Stamp, declarations)); // Whatever it was: nobody looks twice.
        }
    }

    private sealed record Description(ulong Stamp, ModuleDeclarations Declarations);
}
