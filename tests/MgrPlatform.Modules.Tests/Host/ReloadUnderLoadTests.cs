using System.Collections.Concurrent;
using System.Globalization;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>
/// Reloads while clients call, in a child and in the host, with <c>MGRP_TESTS=full</c> in each language: no call fails, every answer is of
/// one version, and nothing stays behind.
/// </summary>
[Trait("tier", "slow")]
[Collection(AloneCollection.Name)]
public sealed class ReloadUnderLoadTests
{
    private static readonly int ReloadsEach = FullMatrix.IsOn ? 250 : 20;
    private const int Clients = 1;

    [Fact]
    public Task Python_reloads_fail_no_call_and_leak_nothing() =>
        ReloadAsync("greeter_py", "greet py", (test, version) => Edit(test, "greeter_py", "module.py", version));

    [Fact]
    [Trait("matrix", "full")]
    public Task JavaScript_reloads_fail_no_call_and_leak_nothing() =>
        ReloadAsync("greeter_js", "greet js", (test, version) => Edit(test, "greeter_js", "index.js", version));

    [Fact]
    [Trait("matrix", "full")]
    public Task DotNet_reloads_in_a_child_process_fail_no_call_and_leak_nothing() => ReloadBuiltAsync("greeter_net", "greet net");

    [Fact]
    [Trait("matrix", "full")]
    public Task DotNet_reloads_in_the_host_fail_no_call_and_leak_nothing() => ReloadBuiltAsync("greeter_inhost", "greet inhost");

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("py", "module.py", "shared")]
    [InlineData("js", "index.js", "shared")]
    [InlineData("js", "index.js", "host")]
    public Task Shared_and_hosted_reloads_fail_no_call_and_leak_nothing(string language, string file, string isolation) => ReloadAsync(
        $"greeter_{language}",
        $"greet {language}",
        (test, version) =>
        {
            TestModules.Place($"greeter_{language}", test.Plugins, isolation);
            Edit(test, $"greeter_{language}", file, version);
        });

    private static void Edit(TestModuleHost test, string module, string file, int version)
    {
        var source = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "modules", module, file));
        test.WriteFile(module, file, source.Replace("'v1'", $"'v{version}'", StringComparison.Ordinal));
    }

    private static async Task ReloadBuiltAsync(string module, string prefix)
    {
        string[] built = [await BuiltGreeter.BuildAsync(module, "v0"), await BuiltGreeter.BuildAsync(module, "v1")];
        await ReloadAsync(
            module, prefix,
            (test, version) => BuiltGreeter.Install(built[version % 2], module, test.Plugins),
            version => version % 2, built[1]);
    }

    private static async Task ReloadAsync(
        string module, string prefix, Action<TestModuleHost, int> install, Func<int, int>? shown = null, string? built = null)
    {
        shown ??= static version => version;
        await using var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                if (built is null)
                {
                    TestModules.Copy(module, plugins);
                }
                else
                {
                    BuiltGreeter.Install(built, module, plugins);
                }

                backend.Enable(module);
            },
            options => options with { ScanInterval = TimeSpan.Zero });
        await test.UntilRunningAsync(module);

        using var stop = new CancellationTokenSource();
        var replies = new ConcurrentDictionary<string, long>();
        var failures = new ConcurrentQueue<string>();
        var clients = Enumerable.Range(0, Clients).Select(_ => Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                var result = await test.CallAsync(prefix);
                if (result.IsSuccess)
                {
                    replies.AddOrUpdate(result.OutputText, 1, static (_, count) => count + 1);
                }
                else
                {
                    failures.Enqueue($"{result.Code} {result.Status}");
                }
            }
        })).ToArray();

        Resources? early = null;
        for (var version = 2; version < 2 + ReloadsEach; version++)
        {
            install(test, version);
            var problem = await test.Host.ReloadAsync(module, CancellationToken.None);
            Assert.True(problem is null, $"reload {version}: {problem}");
            Assert.Equal($"v{shown(version)} hello world", (await test.CallAsync(prefix)).OutputText);
            if (version == ReloadsEach / 4)
            {
                early = await SettledResourcesAsync(test, module);
            }
        }

        await stop.CancelAsync();
        await Task.WhenAll(clients);
        var late = await SettledResourcesAsync(test, module);

        Assert.Empty(failures);
        Assert.All(replies.Keys, reply => Assert.Matches(@"^v\d+ hello world$", reply));
        Assert.True(late.Children <= 1, $"{late.Children} children are left");
        Assert.True(late.OpenFiles <= early!.OpenFiles + 8, $"open files grew from {early.OpenFiles} to {late.OpenFiles}");
        await Eventually.SeeAsync( // On a busy machine the pool has some more for a while.
            Threads, count => count <= early.Threads + 8, $"as many threads as before, which were {early.Threads}",
            TestContext.Current.CancellationToken);
        Assert.True(
            late.HeapBytes <= early.HeapBytes + (8 << 20), $"the heap grew from {early.HeapBytes >> 10} to {late.HeapBytes >> 10} KiB");
        Assert.DoesNotContain("MGR_MODULE_LEAK", test.Backend.Checks.Keys);
        Assert.Equal(ModuleState.Running, test.Module(module).State);
        TestContext.Current.SendDiagnosticMessage(
            string.Create(
                CultureInfo.InvariantCulture, $"{module}: {replies.Values.Sum()} calls during {ReloadsEach} reloads; {early} -> {late}"));
    }

    /// <summary>What the host holds once the last former run has gone.</summary>
    private static async Task<Resources> SettledResourcesAsync(TestModuleHost test, string module)
    {
        // A former run holds its files and its code until it is cleaned up, which is after its process has exited, if it had one.
        await test.UntilAsync(module, _ => Children() <= 1 && test.Host.FindAgent(module)!.Runs.Folders.Count() == 1, "alone");
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        return new Resources(
            GC.GetTotalMemory(forceFullCollection: true),
            Directory.GetFiles("/proc/self/fd").Length,
            Threads(),
            Children());
    }

    private static int Threads() => Directory.GetDirectories("/proc/self/task").Length;

    /// <summary>Runners only: not Python's forking parent, nor the one shell that kills orphans.</summary>
    private static int Children() => ChildFamily.Descendants(Environment.ProcessId).Skip(1).Count(static id =>
    {
        try
        {
            var command = File.ReadAllText($"/proc/{id}/cmdline");
            return !command.Contains("mgrp_parent.py", StringComparison.Ordinal)
                && !command.Contains("mgrp-reaper", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    });

    private sealed record Resources(long HeapBytes, int OpenFiles, int Threads, int Children);
}
