using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Cli.Plugins.Testing;
using MgrPlatform.Commands;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary>
/// <c>mgrp module test-cluster</c>: the cluster behind the SDKs' test fixtures. It writes one JSON line when it has started, and one for
/// each line of its input: <c>{"result": …}</c> or <c>{"error": "…", "errno": 22}</c>. It exits at the end of its input.
/// </summary>
internal static class TestClusterCommand
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(5);

    public static Command Create()
    {
        var path = new Argument<string>("path") { Description = "The plugin's directory" };
        var command = new Command("test-cluster", "Run a plugin on a temporary cluster that a test controls through stdin") { path };
        var (run, storage) = (new StartOptions(), new StorageOptions());
        storage.AddTo(command);
        run.AddTo(command);
        run.AddStoreAndModules(command);
        var observe = new Option<bool>("--observe") { Description = "Start the module in observe mode" };
        var cache = new Option<string>("--build-cache")
        {
            Description = "Share the build of a .NET project with other test clusters that name this directory", HelpName = "directory",
        };
        command.Options.Add(observe);
        command.Options.Add(cache);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            await using var output = new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true };
            Console.SetOut(Console.Error); // A module that runs in the host may print.
            try
            {
                var plugin = SinglePlugin.Read(parsed.GetRequiredValue(path));
                var given = run.StateIn(parsed);
                SinglePlugin.Inspect(plugin);
                var clock = new TestClock();
                var scrubs = new ScrubOrders();
                using var others = run.ModulesIn(parsed, plugin, cancellationToken);
                var options = storage.Apply(parsed, run.ClusterFor(parsed, plugin, others));
                options = ForTests(options, clock, scrubs, parsed.GetValue(cache));
                await SinglePlugin.WithClusterAsync(plugin, options, PrintWarning, StartAsync, cancellationToken);
                return ExitCode.Success;

                async Task StartAsync(LocalCluster cluster)
                {
                    HashSet<string> names = [plugin.Name, .. others.Plugins.Select(static other => other.Name)];
                    cluster.Managers.Echo =
                        (level, category, line) => PrintWarning(names.Contains(category) ? level : LogLevel.Debug, line);
                    if (await others.EnableAsync(cluster, cancellationToken) is [var obstacle, ..])
                    {
                        throw new CommandLineException(obstacle);
                    }

                    if (parsed.GetValue(observe))
                    {
                        await ObserveAsync(cluster, plugin.Name, cancellationToken);
                    }

                    var status = await SinglePlugin.EnableAsync(cluster, plugin, given, cancellationToken);
                    var host = SinglePlugin.HostOf(cluster);
                    var failure = await given.WaitForMigrationAsync(host, plugin.Name, cancellationToken);
                    var result = host.GetStartResult(plugin.Name);
                    if ((failure ?? (status.State == ModuleState.Running ? result.Problem : status.Reason)) is { } problem)
                    {
                        throw new CommandLineException($"module '{plugin.Name}' does not start: {problem}");
                    }

                    await ServeAsync(new TestSession(cluster, plugin.Name, clock, scrubs), output, cancellationToken);
                }
            }
            catch (CommandLineException error)
            {
                output.WriteLine(Failure(Errno.Invalid, error.Message));
                return ExitCode.Failure;
            }
        });
        return command;
    }

    /// <summary>Nothing changes unless the test asks for it: not the time, the data or the module's code.</summary>
    private static DevOptions ForTests(DevOptions options, TestClock clock, ScrubOrders scrubs, string? buildCache)
    {
        var pgs = options.Pgs ?? (options.Osds is >= ClusterGenerator.MinOsds and var osds ? ClusterGenerator.DefaultPgs(osds) : null);
        var canBackfill = pgs is not null || options.Snapshot is not null;
        return options with
        {
            Managers = 2,
            Pgs = pgs,
            IsHeld = true,
            BackfillSpeed = options.BackfillSpeed ?? (canBackfill ? 0 : null),
            TestClock = () => clock.Now,
            ScrubOrderHandled = scrubs.OnHandled,
            AdjustManager = manager => manager with
            {
                PgClock = () => clock.Now,
                ScrubOrderSent = scrubs.OnSent,
                AdjustHost = host => host with
                {
                    WorkClock = () => clock.Now, ScanInterval = TimeSpan.Zero, DescribesDisabled = false, BuildCache = buildCache,
                },
            },
        };
    }

    private static async Task ObserveAsync(LocalCluster cluster, string module, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "module mode", ["module"] = module, ["mode"] = "observe" };
        var request = new CommandRequest(command, default, CommandCaller.Local);
        if (await SinglePlugin.HostOf(cluster).ExecuteAsync(request, cancellationToken) is { IsSuccess: false } refused)
        {
            throw new CommandLineException(refused.Status);
        }
    }

    private static void PrintWarning(LogLevel level, string line)
    {
        if (level >= LogLevel.Warning)
        {
            Console.Error.WriteLine(line);
        }
    }

    private static async Task ServeAsync(TestSession session, TextWriter output, CancellationToken cancellationToken)
    {
        output.WriteLine(await RespondAsync(StartAsync, cancellationToken));

        // A read from the console cannot be cancelled.
        var input = new StreamReader(Console.OpenStandardInput());
        while (await Task.Run(input.ReadLine, CancellationToken.None).WaitAsync(cancellationToken) is { } line)
        {
            var reply = await RespondAsync(token => session.CallAsync(JsonNode.Parse(line) as JsonObject ?? [], token), cancellationToken);
            output.WriteLine(reply);
        }

        async Task<JsonNode?> StartAsync(CancellationToken token)
        {
            await session.SettleAsync(token);
            return null;
        }
    }

    private static async Task<string> RespondAsync(Func<CancellationToken, Task<JsonNode?>> call, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(CallTimeout);
        try
        {
            return new JsonObject { ["result"] = await call(timeout.Token) }.ToJsonString();
        }
        catch (CommandException error)
        {
            return Failure(error.Errno, error.Message);
        }
        catch (CommandLineException error)
        {
            return Failure(Errno.Invalid, error.Message);
        }
        catch (JsonException error)
        {
            return Failure(Errno.Invalid, $"the call or the command's output is not JSON: {error.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Failure(Errno.TimedOut, $"the call did not finish within {CallTimeout.TotalMinutes:0} minutes");
        }
    }

    private static string Failure(int errno, string message) =>
        new JsonObject { ["error"] = message, ["errno"] = Math.Abs(errno) }.ToJsonString();
}
