using System.CommandLine;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Commands;
using MgrPlatform.DevHost;
using MgrPlatform.Linux;
using MgrPlatform.Logging;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary>
/// <c>mgrp module dev</c>: runs one plugin on a dev cluster of its own, or next to an existing cluster. The terminal shows its
/// log, reloads and errors. Each line of input is sent as a command.
/// </summary>
internal static class ModuleDevCommand
{
    public static Command Create()
    {
        var path = new Argument<string>("path") { Description = "The plugin's directory" };
        var directory = new Option<string>("--dir")
        {
            Description = "Keep the cluster in this directory, and resume it from there [default: a temporary directory]", HelpName = "dir",
        };
        var options = new StartOptions();
        var command = new Command("dev", "Run a plugin on a dev cluster or next to your own, and reload it whenever a file is saved")
        {
            path, directory,
        };
        var storage = new StorageOptions();
        storage.AddTo(command);
        options.AddTo(command);
        options.AddStoreAndModules(command);
        options.Run.AddLogLevel(command);
        options.Run.AddHold(command);
        var live = new LiveDevOptions();
        live.AddTo(command);
        var debugFlags = new DebugFlags();
        debugFlags.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var plugin = SinglePlugin.Read(parsed.GetRequiredValue(path));
            var debug = debugFlags.Read(parsed, plugin.Name);
            using var others = options.ModulesIn(parsed, plugin, cancellationToken);
            var cluster = options.ClusterFor(parsed, plugin, others) with
            {
                Directory = parsed.GetValue(directory) is { Length: > 0 } kept ? OutsideOf(plugin, kept) : "",
                Monitors = null,
                Managers = debug is null ? 2 : 1, // A standby's copy of the module would need the same port.
                Debug = debug,
                HasBundledModules = true,
                BundledModules = [],
                AdjustManager = static manager => manager with { AdjustHost = static host => host with { DefersBundled = true } },
                LogLevel = options.Run.LogLevelOf(parsed),
                IsHeld = options.Run.IsHeld(parsed),
            };
            var session = live.CreateSession(parsed, plugin, others, cluster);
            return await RunAsync(plugin, others, storage.Apply(parsed, cluster), options.StateIn(parsed), session, cancellationToken);
        });
        return command;
    }

    /// <summary>Inside the plugin, each log line would reload the module, and the cluster's keys could end up in its package.</summary>
    private static string OutsideOf(Plugin plugin, string directory) => Posix.IsWithin(Path.GetFullPath(directory), plugin.Folder)
        ? throw new CommandLineException($"--dir {directory} is inside the plugin; choose a directory outside {plugin.Folder}")
        : Path.GetFullPath(directory);

    private static async Task<int> RunAsync(
        Plugin plugin, OtherModules others, DevOptions options, StartState given, LiveDevSession? live, CancellationToken cancellationToken)
    {
        SinglePlugin.Inspect(live is null ? plugin : PluginCatalog.Read(plugin.Folder, PluginOrigin.Explicit));
        var terminal = new DevTerminal(TimeProvider.System);
        foreach (var note in live is null ? others.Notes : [])
        {
            terminal.Print(LogLevel.Warning, note);
        }

        using var stopping = cancellationToken.Register(() => terminal.Print("Stopping. Press Ctrl-C again to exit without waiting."));
        try
        {
            await using var builds = new BuildOnSave(plugin.Folder, terminal.Print);
            await builds.StartAsync(cancellationToken);
            await (live?.RunAsync(given, terminal, cancellationToken)
                ?? SinglePlugin.WithClusterAsync(plugin, options, terminal.Print, ServeAsync, cancellationToken));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The usual way to end it.
        }

        return ExitCode.Success;

        async Task ServeAsync(LocalCluster cluster)
        {
            DevConsole.Introduce(cluster, terminal);
            var news = new ModuleStartReporter(terminal.CreateProgress());
            cluster.Managers.Echo = (level, category, line) => Echo(terminal, plugin.Name, level, category, line);
            cluster.Managers.ModuleChanged += news.Show;
            await news.RunAsync(async () =>
            {
                await others.EnableAsync(cluster, cancellationToken); // A failure is shown, and a save may fix it.
                var status = await SinglePlugin.EnableAsync(cluster, plugin, given, cancellationToken);
                news.Show($"mgr.{cluster.Admin.MgrMap?.ActiveName}", status);
            });
            var rest = new OnDemandRest(cluster, plugin, terminal);
            await rest.StartAsync(cancellationToken);
            await cluster.WhenOptionsAreKnownAsync(cancellationToken);
            await cluster.WhenCommandsAreKnownAsync(cancellationToken);
            using var pointer = DirectoryPointers.ModuleDev.Raise(Environment.CurrentDirectory, cluster.Directory.FullPath);
            ModuleDevMarker.Write(Environment.CurrentDirectory);
            ReportForcedStart(cluster.Managers.Active?.Probe?.Host, plugin, terminal);
            PrintUsage(cluster.Managers.Active?.Commands, cluster.Directory.FullPath, DevPrompt.HelpFor(cluster), plugin, terminal);
            terminal.Print(ReadyLine.Of(cluster.Managers.Modules, program: "", endsPlain: true));
            using var session = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var following = rest.FollowAsync(session.Token);
            try
            {
                await new DevConsole(cluster, terminal) { Module = plugin.Name, RunOwn = Allow }.RunAsync(cancellationToken);
            }
            finally
            {
                await session.CancelAsync();
                await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            int? Allow(string[] words) => AllowCommand.RunAtPrompt(words, plugin, cluster.Managers.Active?.Probe?.Host, terminal);
        }
    }

    public static void Echo(DevTerminal terminal, string module, LogLevel level, string category, string line)
    {
        // State changes and failed reloads are shown from the module's status, so the host's log lines about them are left out.
        bool IsFrom(string source) => line.StartsWith(ModuleLog.PrefixOf(module, source), StringComparison.Ordinal);
        var isModules = category == module && line.StartsWith($"{module}: ", StringComparison.Ordinal) && !IsFrom(ModuleLog.HostSource);
        if ((isModules || level >= LogLevel.Warning) && !IsFrom(ModuleLog.ReloadSource))
        {
            var canAllow = IsFrom(ModuleLog.HostSource) && line.EndsWith("if it should be allowed", StringComparison.Ordinal)
                && !line.Contains('*', StringComparison.Ordinal);
            terminal.Print(level, LineLogger.WithCategory(category, canAllow ? $"{line}, or type 'module allow'" : line));
        }
    }

    /// <summary>The state of a module that runs only by force does not show its problem.</summary>
    public static void ReportForcedStart(ModuleHost? host, Plugin plugin, DevTerminal terminal)
    {
        if (host?.GetStartResult(plugin.Name) is { Declarations.RunsAnyway: true, Problem: { } problem })
        {
            terminal.Print(LogLevel.Error, $"module {plugin.Name} was started by force, and a cluster would refuse it: {problem}");
        }
    }

    public static void PrintUsage(CommandTable? table, string directory, string help, Plugin plugin, DevTerminal terminal)
    {
        var commands = table?.Entries.Where(entry => entry.Owner == plugin.Name).ToList() ?? [];
        terminal.Print("");
        terminal.Print(commands.Count == 0
            ? $"Save a change in {plugin.Folder} to reload the module. "
                + $"Run its commands from another terminal: mgrp ceph --dir {ShellWords.Quote(directory)} ..."
            : $"Save a change in {plugin.Folder} to reload the module. Type a command here, or run it from another terminal:");
        foreach (var command in commands)
        {
            terminal.Print($"  {command.Signature.Usage,-30}  mgrp ceph --dir {ShellWords.Quote(directory)} {command.Prefix}");
        }

        terminal.Print(help);
        terminal.Print("");
    }
}
