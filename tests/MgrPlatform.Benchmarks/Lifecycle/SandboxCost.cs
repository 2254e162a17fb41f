using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.Benchmarks.Hosting;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Benchmarks.Lifecycle;

/// <summary>
/// What <c>"sandbox": {}</c> adds to a module's start and to a command. Two hosts run the same module, one of them confined, and take
/// turns, so that other load on the machine affects both.
/// </summary>
/// <param name="roundsFactor">A quick start needs more samples, because the machine's noise is a larger part of it.</param>
internal sealed class SandboxCost(string title, string module, bool forks = false, string? engine = null, int roundsFactor = 1) : IBenchmark
{
    private const double Goal = 1.05;
    private const int WarmUpStarts = 3;
    private const int CallsPerStart = 40;

    public static IEnumerable<SandboxCost> All =>
    [
        new("python forked", "bench_py", forks: true, roundsFactor: 8),
        new("python unforked", "bench_py", roundsFactor: 2),
        new("node", "bench_js", engine: "node"),
        new("jint", "bench_js", engine: "jint"),
        new("dotnet", "bench_net"),
    ];

    public string Name => $"sandbox {title}";

    public async Task RunAsync(Report report, Pace pace)
    {
        await using var plain = await Side.StartAsync(module, forks, engine, isConfined: false);
        await using var confined = await Side.StartAsync(module, forks, engine, isConfined: true);
        for (var round = -WarmUpStarts; round < pace.Reloads * roundsFactor; round++)
        {
            Side[] sides = round % 2 == 0 ? [plain, confined] : [confined, plain];
            foreach (var side in sides)
            {
                await side.RestartAsync(isCounted: round >= 0);
            }

            // After every start, because two processes of the same code differ by more than the goal.
            for (var call = 0; call < 2 * CallsPerStart; call++)
            {
                await sides[call % 2].CallAsync(isCounted: round >= 0 && call >= CallsPerStart);
            }
        }

        Compare(report, "start", plain.Starts, confined.Starts);
        Compare(report, "command", plain.Calls, confined.Calls);
    }

    private void Compare(Report report, string what, Samples plain, Samples confined) => report.AddFigure(
        Name, $"{what}, confined : not", confined.P50 / plain.P50, "x", Goal, $"{confined.P50:0.000} ms : {plain.P50:0.000} ms");

    /// <summary>A host with one module.</summary>
    private sealed class Side(TestModuleHost test, string module) : IAsyncDisposable
    {
        private readonly JsonObject _command = new() { ["prefix"] = module.Replace('_', ' ') };

        public Samples Starts { get; } = new();

        public Samples Calls { get; } = new();

        public static async Task<Side> StartAsync(string module, bool forks, string? engine, bool isConfined)
        {
            var test = await TestModuleHost.StartAsync(
                (plugins, _) =>
                {
                    new BenchModule(module).Install(plugins);
                    TestModules.Place(module, plugins, "child", manifest =>
                    {
                        manifest[engine is null ? "isolation" : "engine"] = engine ?? "child";
                        if (isConfined)
                        {
                            manifest["sandbox"] = new JsonObject();
                        }
                    });
                },
                options => options with { ForksPython = forks, ScanInterval = TimeSpan.Zero, AccountInterval = TimeSpan.FromSeconds(1) });
            return new Side(test, module);
        }

        /// <summary>Measures from enabling the module until it has handled a command.</summary>
        public async Task RestartAsync(bool isCounted)
        {
            test.Backend.Disable(module);
            await test.UntilAsync(module, static status => status.State == ModuleState.Disabled, "disabled");
            var start = Stopwatch.GetTimestamp();
            test.Backend.Enable(module);
            await test.UntilRunningAsync(module);
            await CallAsync(isCounted: false);
            if (isCounted)
            {
                Starts.AddMilliseconds(start);
            }
        }

        public async Task CallAsync(bool isCounted)
        {
            var start = Stopwatch.GetTimestamp();
            var result = await test.Host.ExecuteAsync(new CommandRequest(_command, default, CommandCaller.Local), CancellationToken.None);
            if (!result.IsSuccess)
            {
                throw new InvalidOperationException($"{module}: {result.Status}");
            }

            if (isCounted)
            {
                Calls.AddMilliseconds(start);
            }
        }

        public ValueTask DisposeAsync() => test.DisposeAsync();
    }
}
