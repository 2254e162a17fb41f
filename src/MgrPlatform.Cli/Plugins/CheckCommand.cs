using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Commands;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Runtimes.JavaScript;
using MgrPlatform.Modules.Runs.Runtimes.Python;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary>
/// <c>mgrp module check</c>: finds what is wrong with a plugin before a cluster does, by reading it and by running it for a moment.
/// </summary>
internal static class CheckCommand
{
    private const double HighCpuPercent = 25;
    private const string NoObjects = "the simulated OSDs store no objects, so a read through librados never returns. "
        + "If the module reads from each file system as it starts, pass '--osds 0' for a cluster that has none";

    /// <summary>A failing serve usually fails at once. On a busy machine, the module is observed for as long as it took to start.</summary>
    private static readonly TimeSpan MinObservationTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxObservationTime = TimeSpan.FromSeconds(5);

    public static Command Create() => Create(
        new Command("check", "Find what is wrong with a plugin: manifest, permissions, interpreter, code"),
        acceptsPackage: true,
        static async (check, output) =>
        {
            var outcome = await check(output);
            var code = outcome.Report();

            // The folder of a package was temporary.
            if (outcome.Denied.Length > 0 && Directory.Exists(outcome.Plugin.Folder))
            {
                var folder = ShellWords.Quote(outcome.Plugin.Folder);
                Console.Error.WriteLine($"To add the denied capabilities to the manifest, run: mgrp module allow {folder}");
            }

            return code;
        });

    /// <summary>Gives a command the arguments of the check.</summary>
    /// <param name="run">Gets the check and the command's output. Each call of the check reads the plugin again.</param>
    public static Command Create(
        Command command, bool acceptsPackage, Func<Func<TextWriter, Task<CheckOutcome>>, TextWriter, Task<int>> run)
    {
        var path = new Argument<string>("path")
        {
            Description = acceptsPackage ? "The plugin's folder, or a package" : "The plugin's folder",
        };
        var skip = new Option<bool>("--skip-handlers") { Description = "Do not run the module's schedules, routes, pages and commands" };
        var options = new StartOptions();
        command.Add(path);
        command.Add(skip);
        var storage = new StorageOptions();
        storage.AddTo(command);
        options.AddTo(command);
        options.AddStoreAndModules(command);
        command.SetAction((parsed, cancellationToken) =>
            run(output => CheckAsync(parsed, output, cancellationToken), parsed.InvocationConfiguration.Output));
        return command;

        async Task<CheckOutcome> CheckAsync(ParseResult parsed, TextWriter output, CancellationToken cancellationToken)
        {
            using var package = acceptsPackage ? UnpackedPackage.IfPackage(parsed.GetRequiredValue(path), cancellationToken) : null;
            var plugin = package?.Plugin ?? SinglePlugin.Read(parsed.GetRequiredValue(path));
            using var others = options.ModulesIn(parsed, plugin, cancellationToken);
            var (offline, now) = (parsed.GetValue(skip) ? null : new OfflineMode(), DateTimeOffset.UtcNow);

            // The clock stands still, so that no schedule becomes due while the module has the network.
            var cluster = storage.Apply(parsed, options.ClusterFor(parsed, plugin, others)) with
            {
                AdjustManager = manager => manager with { AdjustHost = host => host with { WorkClock = () => now, Offline = offline } },
            };
            return await RunAsync(plugin, others, package?.Contents, cluster, options.StateIn(parsed), output, cancellationToken);
        }
    }

    /// <param name="package">Null for a directory, whose files for other platforms may not be packed.</param>
    private static async Task<CheckOutcome> RunAsync(
        Plugin plugin, OtherModules others, PackageContents? package, DevOptions options, StartState given, TextWriter output,
        CancellationToken cancellationToken)
    {
        var result = LoadResult.Inspect(plugin);
        var problems = result.Problem is null ? [] : FindProblems(plugin, result.Problem);
        CapabilityEntry[] denied = [];
        if (result is { Problem: null, Errors.IsEmpty: true })
        {
            await SinglePlugin.WithClusterAsync(
                plugin,
                options,
                static (_, line) => Console.Error.WriteLine($"mgrp: {line}"),
                async cluster =>
                {
                    if (package is not null
                        && PlatformCheck.FindProblem(plugin, package, SinglePlugin.HostOf(cluster).Options) is { } misfit)
                    {
                        (result, problems) = (new LoadResult(misfit), [misfit]);
                        return;
                    }

                    if (await others.EnableAsync(cluster, cancellationToken) is [_, ..] obstacles)
                    {
                        problems = obstacles;
                        return;
                    }

                    (result, problems) = await TryAsync(cluster, plugin, others, given, output, cancellationToken);
                    denied = cluster.Managers.Active?.Probe?.Host.ListDenied(plugin.Name) ?? [];
                },
                cancellationToken);
        }

        foreach (var note in others.Notes)
        {
            output.WriteLine($"  note     {note}");
        }

        return new CheckOutcome(plugin, result, problems, denied);
    }

    /// <summary>The problems that can be found without running the module, one entry each.</summary>
    private static List<string> FindProblems(Plugin plugin, string summary)
    {
        var file = Path.Combine(plugin.Folder, PluginManifest.FileName);
        if (!File.Exists(file))
        {
            return [summary];
        }

        const string Name = PluginManifest.FileName;
        var problems = ManifestReader.ReadFile(file).Problems;
        return problems.IsEmpty
            ? [summary]
            : [.. problems.Select(static problem => problem.StartsWith(Name, StringComparison.Ordinal) ? problem : $"{Name}: {problem}")];
    }

    /// <summary>Runs it for a moment, and prints what it declares.</summary>
    /// <returns>The result of loading it, and what went wrong while it ran, such as an exception or a denied call.</returns>
    private static async Task<(LoadResult Result, List<string> Problems)> TryAsync(
        LocalCluster cluster, Plugin plugin, OtherModules others, StartState given, TextWriter output, CancellationToken cancellationToken)
    {
        ConcurrentQueue<string> remarks = new();
        var remark = ModuleLog.PrefixOf(plugin.Name, ModuleLog.HostSource);
        ConcurrentQueue<(LogLevel Level, string Text)> messages = new();
        var protocol = ModuleLog.PrefixOf(plugin.Name, ModuleLog.ProtocolSource);
        string? stackTrace = null;
        var serve = ModuleLog.PrefixOf(plugin.Name, ModuleLog.ServeSource);
        var asyncio = ModuleLog.PrefixOf(plugin.Name, "asyncio");
        cluster.Managers.Echo = (level, _, line) =>
        {
            if (level >= LogLevel.Warning && line.StartsWith(remark, StringComparison.Ordinal))
            {
                remarks.Enqueue(line[remark.Length..]);
            }
            else if (line.StartsWith(protocol, StringComparison.Ordinal))
            {
                messages.Enqueue((level, line[protocol.Length..]));
            }
            else if (level >= LogLevel.Warning && line.StartsWith(asyncio, StringComparison.Ordinal))
            {
                messages.Enqueue((LogLevel.Information, line[asyncio.Length..])); // Only a note, because a task may be awaited later.
            }
            else if (level >= LogLevel.Error && line.StartsWith(serve, StringComparison.Ordinal))
            {
                Volatile.Write(ref stackTrace, line[serve.Length..]);
            }
        };
        var watch = Stopwatch.StartNew();
        var status = await SinglePlugin.EnableAsync(cluster, plugin, given, cancellationToken);
        var host = SinglePlugin.HostOf(cluster);
        if (await given.WaitForMigrationAsync(host, plugin.Name, cancellationToken) is { } failure)
        {
            return (host.GetStartResult(plugin.Name), [failure]);
        }

        if (status.State == ModuleState.Running)
        {
            var moments = watch.Elapsed < MinObservationTime ? MinObservationTime : watch.Elapsed;
            await Task.Delay(moments < MaxObservationTime ? moments : MaxObservationTime, cancellationToken);
            await WhenIdleAsync(cluster, plugin, cancellationToken);
            status = cluster.Managers.Modules.Single(module => module.Name == plugin.Name);
        }

        var result = host.GetStartResult(plugin.Name);

        // A module that failed may already have been restarted.
        if (result.Problem is not null || status.RestartReason.Length > 0)
        {
            if (plugin.Capabilities.Rados && watch.Elapsed >= plugin.Limits.StartTimeout)
            {
                result = result with { Notes = result.Notes.Add(NoObjects) };
            }

            // The reason names only the exception, and the module's log ends with this cluster.
            if (Volatile.Read(ref stackTrace) is { } trace)
            {
                Console.Error.WriteLine(trace.TrimEnd());
            }

            return (result, [result.Problem ?? status.RestartReason]);
        }

        var commands = cluster.Managers.Active!.Commands.Entries.Where(entry => entry.Owner == plugin.Name);
        var verdict = result.Errors.IsEmpty ? "runs" : "starts, but has errors";
        output.WriteLine($"{plugin.Name} {plugin.Version} ({plugin.Kind}) {verdict}.".Replace("  ", " ", StringComparison.Ordinal));
        Print(plugin, status with { Commands = [.. commands.Select(static entry => entry.Declaration)] }, output);
        if (given.Store is { } store)
        {
            output.WriteLine($"  store    {store.Describe(plugin)}");
        }

        var advice = JintAdvice.For(plugin, computes: status.CpuPercent > HighCpuPercent)
            .Concat(ForeignExtensions.FindWarnings(plugin, host.Options))
            .Append(host.FindSandboxWarning(plugin.Name));
        result = result with { Notes = [.. result.Notes, .. advice.OfType<string>(), .. FindShadowed(plugin, commands)] };

        List<string> problems = [.. remarks.Except(result.Errors).Except(result.Notes)];
        if (host.Options.Offline is { } offline && problems.Count == 0 && result.Errors.IsEmpty)
        {
            var trial = new HandlerCheck(host, plugin, others, offline, cluster.Replay, remarks);
            await trial.RunAsync(token => WhenIdleAsync(cluster, plugin, token), cancellationToken);
            trial.Lines.ForEach(output.WriteLine);
            problems.AddRange(trial.Problems);
        }

        foreach (var (level, text) in messages.Distinct())
        {
            if (level >= LogLevel.Warning)
            {
                problems.Add(text);
            }
            else
            {
                output.WriteLine($"  note     {text}");
            }
        }

        foreach (var name in plugin.Capabilities.Documents.Intersect(DocumentNames.OnlyInManager))
        {
            output.WriteLine($"  note     only a manager has '{name}'; in a sidecar and in 'mgrp run', reading it fails with EOPNOTSUPP");
        }

        return (result, problems);
    }

    /// <summary>The modules of ceph-mgr are left out, because their commands are released with these names.</summary>
    private static IEnumerable<string> FindShadowed(Plugin plugin, IEnumerable<CommandEntry> commands) =>
        from command in commands
        from argument in command.Signature.Arguments
        where !plugin.IsCephPlugin && argument.Name is "name" or "id" or "user" or "cluster"
        select $"the command '{command.Prefix}' has the argument '{argument.Name}', "
            + $"but the ceph CLI takes --{argument.Name} for itself; rename the argument";

    /// <summary>On a busy machine, serve may still be waiting for a CPU. A module that keeps computing is not waited for long.</summary>
    private static async Task WhenIdleAsync(LocalCluster cluster, Plugin plugin, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MaxObservationTime);
        try
        {
            await SinglePlugin.HostOf(cluster).WhenIdleAsync(plugin.Name, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // It is busy, and has not failed.
        }
    }

    private static void Print(Plugin plugin, ModuleStatus status, TextWriter output)
    {
        foreach (var command in status.Commands)
        {
            output.WriteLine($"  command  {command.Signature}  [{command.Permission}]  {command.Description}");
        }

        foreach (var option in status.Options)
        {
            var value = option.Default is null ? "" : $", default {ControlCharacters.Replace(option.Default.ToString())}";
            output.WriteLine($"  option   {option.Name} ({option.Type}{value})  {option.Description}");
        }

        foreach (var (kind, text) in status.Declarations.ListFeatures())
        {
            output.WriteLine($"  {kind,-8} {text}");
        }

        foreach (var type in status.NotifyTypes)
        {
            output.WriteLine($"  notify   {type}");
        }

        if (plugin.Manifest is null)
        {
            output.WriteLine($"  sandbox  none, and all capabilities, because there is no {PluginManifest.FileName}");
        }
        else if (plugin.Manifest.Sandbox is null)
        {
            output.WriteLine("  sandbox  none, so installing its package needs --grant");
        }
        else if (plugin.Manifest.IsConfinedByDefault)
        {
            output.WriteLine("  sandbox  the default: no network, no programs, and only its own files");
        }

        foreach (var grant in plugin.Manifest?.Sandbox?.Grants() ?? [])
        {
            output.WriteLine($"  sandbox  may {grant}");
        }
    }
}
