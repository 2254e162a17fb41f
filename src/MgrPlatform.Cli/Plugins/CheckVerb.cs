using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Commands;
using MgrPlatform.DevCluster;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary>
/// <c>mgrp module check</c>: finds what is wrong with a plugin before a cluster does, by reading it and by running it for a moment.
/// </summary>
internal static class CheckVerb
{
    /// <summary>A serve that fails mostly does so at once; on a busy machine that is as long as its start took.</summary>
    private static readonly TimeSpan FirstMoments = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestMoments = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        var path = new Argument<string>("path") { Description = "The plugin's folder" };
        var options = new RunOptions();
        var command = new Command("check", "Find what is wrong with a plugin: manifest, permissions, interpreter, code") { path };
        options.AddInterpreters(command);
        command.SetAction((parsed, cancellationToken) =>
            RunAsync(parsed.GetRequiredValue(path), options.Read(parsed), parsed.InvocationConfiguration.Output, cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        string path, RecordedHostOptions options, TextWriter output, CancellationToken cancellationToken)
    {
        var plugin = SinglePlugin.Read(path);
        var problems = FindProblems(plugin);
        if (problems.Count > 0)
        {
            foreach (var problem in problems)
            {
                await Console.Error.WriteLineAsync($"mgrp: {plugin.Name}: {problem}");
            }

            return ExitCode.Failure;
        }

        var directory = Directory.CreateTempSubdirectory("mgrp-check-");
        try
        {
            var (status, remarks) = await TryAsync(plugin, options, directory.FullName, cancellationToken);
            if (status.State == ModuleState.Running)
            {
                Print(plugin, status, output);
            }
            else
            {
                remarks = [status.Reason];
            }

            foreach (var remark in remarks)
            {
                await Console.Error.WriteLineAsync($"mgrp: {plugin.Name}: {remark}");
            }

            return remarks.Count == 0 ? ExitCode.Success : ExitCode.Failure;
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    /// <summary>What can be seen without running it, every problem by itself.</summary>
    private static List<string> FindProblems(Plugin plugin)
    {
        var file = Path.Combine(plugin.Folder, PluginManifest.FileName);
        if (plugin.Problem is null || !File.Exists(file))
        {
            return plugin.Problem is null ? [] : [plugin.Problem];
        }

        var problems = ManifestReader.ReadFile(file).Problems;
        return problems.IsEmpty ? [plugin.Problem] : [.. problems.Select(static problem => $"{PluginManifest.FileName}: {problem}")];
    }

    /// <summary>Runs it for a moment.</summary>
    /// <returns>
    /// What became of it, with the commands that it got; and what the host remarked: commands refused, options that contradict themselves …
    /// </returns>
    private static async Task<(ModuleStatus Status, IReadOnlyList<string> Remarks)> TryAsync(
        Plugin plugin, RecordedHostOptions options, string directory, CancellationToken cancellationToken)
    {
        ConcurrentQueue<string> remarks = new();
        var remark = $"{plugin.Name}: host: ";
        await using var log = new LogFile(Path.Combine(directory, "check.log"));
        using var loggers = LoggerFactory.Create(
            builder => builder.AddProvider(new DevLogProvider(log, TimeProvider.System, (level, _, line) =>
        {
            if (level >= LogLevel.Warning && line.StartsWith(remark, StringComparison.Ordinal))
            {
                remarks.Enqueue(line[remark.Length..]);
            }
        })));
        await using var cluster = await RecordedHost.StartAsync(options.Alone(plugin, directory), loggers, cancellationToken);
        var watch = Stopwatch.StartNew();
        var status = await SinglePlugin.EnableAsync(cluster, plugin, cancellationToken);
        if (status.State == ModuleState.Running)
        {
            var moments = watch.Elapsed < FirstMoments ? FirstMoments : watch.Elapsed;
            await Task.Delay(moments < LongestMoments ? moments : LongestMoments, cancellationToken);
            status = cluster.Host.Modules.Single(module => module.Name == plugin.Name);
        }

        var commands = cluster.Host.Commands.Entries.Where(entry => entry.Owner == plugin.Name).ToList();
        var taken = CommandTable.Empty.With(CommandTable.ClusterOwner, cluster.Cluster.Commands).Table;
        foreach (var command in commands.Where(entry => taken.Find(entry.Prefix) is not null))
        {
            remarks.Enqueue($"'{command.Prefix}' is a command of the cluster itself; choose other words");
        }

        return (status with { Commands = [.. commands.Select(static entry => entry.Declaration)] }, [.. remarks]);
    }

    private static void Print(Plugin plugin, ModuleStatus status, TextWriter output)
    {
        output.WriteLine($"{plugin.Name} {plugin.Version} ({plugin.Kind}) runs.".Replace("  ", " ", StringComparison.Ordinal));
        foreach (var command in status.Commands)
        {
            output.WriteLine($"  command  {command.Signature}  [{command.Permission}]  {command.Description}");
        }

        foreach (var option in status.Options)
        {
            output.WriteLine(
                $"  option   {option.Name} "
                    + $"({option.Type}{(option.Default is null ? "" : $", default {option.Default}")})  {option.Description}");
        }

        foreach (var type in status.NotifyTypes)
        {
            output.WriteLine($"  notify   {type}");
        }
    }
}
