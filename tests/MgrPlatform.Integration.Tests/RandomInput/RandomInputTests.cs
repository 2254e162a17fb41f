using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.RandomInput;

/// <summary>
/// Arbitrary stored data and runner messages must affect neither a manager nor another module. <c>MGRP_FUZZ_SECONDS</c> sets the
/// duration and <c>MGRP_FUZZ_SEED</c> the seed, which repeats the choice of inputs but not their timing.
/// </summary>
public sealed partial class RandomInputTests(ITestOutputHelper output)
{
    private const int FixedSeed = 1;
    private const int MinRounds = 6;
    private const int RoundsPerFailover = 20;
    private const int KeysPerRound = 16;
    private const int RequestsPerRound = 40;
    private const int MaxRefusedRunners = 200;
    private const int MaxTraceLines = 120;
    private const int MaxTraceLength = 2000;

    private const string Witness = """
        from mgr_module import CLIWriteCommand, MgrModule
        from mgrp import every

        class Module(MgrModule):
            @every('24h')
            def job(self):
                pass

            @CLIWriteCommand('witness')
            def count(self):
                self.set_store('count', str(int(self.get_store('count', '0')) + 1))
                return 0, self.get_store('count'), ''
        """;

    private static readonly string[] Listings =
    [
        "module ls", "module ls --format json", "module schedule ls", "module schedule ls --format json", "module secret ls",
        "module trust ls", "module actions planner", "module actions noise --format json", "module info planner", "module info noise",
        "module info noise --format plain", "module logs noise", "device ls", "device ls --format json", "health detail", "status",
    ];

    // These may fail, but not with an internal error.
    private static readonly string[] AffectedCommands =
    [
        "noise", "noise --format json", "noise --format yaml", "noise set 1 a", "module schedule run noise job", "module options noise",
        "module options planner", "module info hello", "module purge absent", "device info disk",
    ];

    private readonly ConcurrentQueue<string> _trace = new();
    private readonly HashSet<string> _faults = []; // A long run reports all of them.
    private int _inputs;
    private int _results;
    private int _witnessCount;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_manager_keeps_serving_whatever_is_stored_and_whatever_a_runner_sends()
    {
        var seed = Setting("MGRP_FUZZ_SEED") ?? (FullMatrix.IsOn ? Random.Shared.Next() : FixedSeed);
        var duration = TimeSpan.FromSeconds(Setting("MGRP_FUZZ_SECONDS") ?? 0);
        output.WriteLine($"MGRP_FUZZ_SEED={seed}");
        var random = new Mutator(seed);
        await using var cluster = await StartAsync();
        foreach (var module in (string[])["witness", "planner", "noise"])
        {
            await cluster.EnableAsync(module);
        }

        var keys = await RandomKeys.CreateAsync(cluster, new Mutator(random.Next()));

        var watch = Stopwatch.StartNew();
        var round = 0;
        try
        {
            for (; round < MinRounds || watch.Elapsed < duration; round++)
            {
                if (round % RoundsPerFailover == MinRounds - 2)
                {
                    await cluster.FailOverAsync("witness"); // Some records are read only when a manager becomes active.
                }

                var active = await ActiveGidAsync(cluster);
                await StoreAsync(cluster, keys);
                await RunAsync(cluster, new Mutator(random.Next()));
                Assert.Equal(active, await ActiveGidAsync(cluster));
            }

            await AssertServingAsync(cluster);
        }
        catch
        {
            output.WriteLine($"The last inputs:\n{string.Join('\n', _trace)}\n{FindFaults(cluster)}");
            throw;
        }

        output.WriteLine($"{round} rounds, {_inputs} inputs, {_results} successful requests");
        var errors = FindFaults(cluster);
        Assert.True(errors.Length == 0, errors);
        Assert.True(_results > 0, "no request of the runner was handled");
    }

    private static int? Setting(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    private static async Task<long> ActiveGidAsync(InProcessCluster cluster) => (long)(await cluster.JsonAsync("mgr dump"))["active_gid"]!;

    private string FindFaults(InProcessCluster cluster)
    {
        var logs = Directory.GetFiles(Path.Combine(cluster.Folder, ".mgrp"), "mgr.*.log*");
        Assert.NotEmpty(logs);
        var lines = logs.SelectMany(File.ReadLines).Where(static line => ErrorLine().IsMatch(line));
        return string.Join('\n', _faults.Union(lines).Take(MaxTraceLines));
    }

    [GeneratedRegex(@"[Ii]nternal error|failed inside the daemon|failed to handle|mgr\.. failed| at MgrPlatform\.|System\.\S*Exception")]
    private static partial Regex ErrorLine();

    private static Task<InProcessCluster> StartAsync() => InProcessCluster.StartAsync(
        static options => options with { HasBundledModules = false, Managers = 2 },
        static plugins =>
        {
            PlannerModule.Write(plugins, "/dev/null");
            TestModuleHost.WriteFile(plugins, "noise", "plugin.json", RunnerSamples.Manifest);
            TestModuleHost.WriteFile(plugins, "noise", "module.py", "import mgr_module\nclass Module(mgr_module.MgrModule): pass\n");
            TestModuleHost.WriteFile(
                plugins, "witness", "plugin.json", """{"name": "witness", "language": "python", "capabilities": {"store": ["*"]}}""");
            TestModuleHost.WriteFile(plugins, "witness", "module.py", Witness);
        });

    private async Task StoreAsync(InProcessCluster cluster, RandomKeys keys)
    {
        for (var count = 0; count < KeysPerRound; count++)
        {
            var command = keys.NextCommand().ToJsonString();
            Trace(command);
            await cluster.Dev.Admin.Client.Monitors.CommandAsync(command, default, Eventually.Limit, Token); // They may refuse it.
        }
    }

    private async Task RunAsync(InProcessCluster cluster, Mutator random)
    {
        for (var attempt = 0; attempt < MaxRefusedRunners; attempt++)
        {
            var attach = await cluster.UntilAsync("module attach noise", static result => result.IsSuccess, "a runner can attach");
            await using var runner = new RandomRunner(random.Next(), Trace);
            if (!await runner.StartAsync(attach.OutputText, random.MutateJson(RunnerSamples.Declarations)))
            {
                continue;
            }

            for (var count = 0; count < RequestsPerRound && runner.IsConnected; count++)
            {
                var response = await runner.SendRequestAsync();
                if (ErrorLine().IsMatch(response))
                {
                    _faults.Add($"{_trace.Last()}: {response}");
                }

                _results += response.Contains("\"result\"", StringComparison.Ordinal) ? 1 : 0;
                if (random.OneIn(8))
                {
                    runner.SendNotification();
                }
            }

            await AssertServingAsync(cluster);
            runner.SendLastLine();
            return;
        }

        Assert.Fail($"the manager refused {MaxRefusedRunners} runners in a row");
    }

    private async Task AssertServingAsync(InProcessCluster cluster)
    {
        foreach (var command in AffectedCommands.Concat(Listings))
        {
            var result = await cluster.SayAsync(command);
            if (ErrorLine().IsMatch(result.Status) || (!result.IsSuccess && Listings.Contains(command)))
            {
                _faults.Add($"{command}: {result.Status}");
            }
        }

        Assert.Equal($"{++_witnessCount}", await cluster.AskAsync("witness"));
        await cluster.UntilAsync("module schedule run witness job", static result => result.IsSuccess, "another module's schedule runs");
    }

    private void Trace(string input)
    {
        _trace.Enqueue(input.Length > MaxTraceLength ? input[..MaxTraceLength] : input);
        if (Interlocked.Increment(ref _inputs) > MaxTraceLines)
        {
            _trace.TryDequeue(out _);
        }
    }
}
