using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.Modules.Tests.Jobs;

/// <summary>A host with a module whose job counts to 4. Its clock stands still, so only <c>module job resume</c> starts a step.</summary>
internal sealed class WalkerHost(TestModuleHost test) : IAsyncDisposable
{
    private const string Manifest =
        """{"name": "walker", "language": "python", "capabilities": {"commands": ["health mute"], "store": ["*"]}}""";

    private const string Source = """
        import asyncio
        import os
        from mgr_module import CLIWriteCommand, MgrModule, Option
        from mgrp import JobStep, get_job, job, list_jobs, start_job

        class Module(MgrModule):
            MODULE_OPTIONS = [Option("behavior", runtime=True), Option("token", secret=True, runtime=True)]

            @CLIWriteCommand("walker start")
            def start(self, key: str):
                start_job("walk", key=key, title="Walking", state=0)
                return 0, ",".join(one.key for one in list_jobs()), ""

            @job(cleanup="undo")
            def walk(self, job):
                self.mon_command({"prefix": "health mute", "code": str(job.state)})
                while self.get_module_option("behavior") == "hold" and not job.interrupted.wait(0.02):
                    pass
                token = self.get_module_option("token")
                return {
                    "crash": lambda: os._exit(1),
                    "fail": lambda: 1 / 0,
                    "forget": lambda: None,
                    "grow": lambda: JobStep.next(state="x" * 50000),
                    "leak": lambda: JobStep.next(state={"token": token}, message=token),
                    "block": lambda: JobStep.blocked("no room"),
                    "give up": lambda: JobStep.failed("no way"),
                }.get(self.get_module_option("behavior"), lambda: self.count(job.state + 1))()

            @CLIWriteCommand("walker copy")
            def start_copies(self, keys: str):
                for key in keys.split(","):
                    start_job("copy", key=key, state=0)
                return 0, "", ""

            @CLIWriteCommand("walker get")
            def get_copy(self, key: str):
                one = get_job("copy", key)
                return 0, "%s %s %s" % (one.status, one.progress, one.waiting_for) if one else "None", ""

            @job(cleanup="undo", concurrency=2)
            async def copy(self, job):
                self.mon_command({"prefix": "health mute", "code": job.key})
                job.report_progress(0.5, "copying")
                while not job.interrupted.is_set() and (not job.cancelled.is_set() or self.get_module_option("behavior") == "hold"):
                    job.report_progress(message="stopping" if job.cancelled.is_set() else None)
                    await asyncio.sleep(0.02)
                assert job.key != "throw"
                return JobStep.next(state=7) if job.key == "state" else None

            def shutdown(self):
                self.set_store("stopped", "yes")

            def count(self, count):
                return JobStep.done(state=count) if count == 4 else JobStep.next(state=count, progress=count / 4)

            def undo(self, job):
                assert self.get_module_option("behavior") != "fail", "cannot undo"
                self.mon_command({"prefix": "health mute", "code": "undo%d" % job.state})
        """;

    /// <summary>A fake of Ceph's module, which stores the last call.</summary>
    private const string ProgressSource = """
        from mgr_module import MgrModule

        class Module(MgrModule):
            def update(self, ev_id, ev_msg, ev_progress): self.set_store(ev_id, "%s %s" % (ev_msg, ev_progress))
            def fail(self, ev_id, message): self.set_store(ev_id, message)
        """;

    public TestModuleHost Test => test;

    public MemoryBackend Backend => test.Backend;

    /// <summary>The state with which each step began, and the clean-ups.</summary>
    public string Calls => string.Join(' ', Backend.Sent.Select(static sent => $"{sent.Command["code"]}"));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<WalkerHost> StartAsync(Action<MemoryBackend>? prepare = null, bool isSidecar = false)
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "walker", "module.py", Source);
                TestModuleHost.WriteFile(plugins, "walker", "plugin.json", Manifest);
                TestModuleHost.WriteFile(plugins, "progress", "module.py", ProgressSource);
                TestModuleHost.WriteFile(plugins, "progress", "__init__.py", "from .module import Module");
                backend.Enable("walker");
                prepare?.Invoke(backend);
            },
            options => options with
            {
                ScanInterval = TimeSpan.Zero, WorkClock = static () => DateTimeOffset.UnixEpoch, IsSidecar = isSidecar,
            },
            configure: static services => services.AddSingleton(new WorkOptions { DrainTimeout = TimeSpan.FromMilliseconds(100) }));
        await test.UntilRunningAsync("walker");
        return new WalkerHost(test);
    }

    /// <summary>Returns when the first step of the job <c>walk/a</c> is stored.</summary>
    public static async Task<WalkerHost> StartWithJobAsync(bool isSidecar = false)
    {
        var host = await StartAsync(isSidecar: isSidecar);
        Assert.Equal("a", (await host.RunAsync("walker start a")).OutputText);
        await host.UntilAsync("state", "1");
        return host;
    }

    public Task<CommandResult> RunAsync(string words, byte[]? input = null)
    {
        var binding = ArgumentBinder.Bind(test.Host.Commands, words.Split(' '));
        Assert.True(binding.IsBound, words);
        return test.Host.ExecuteAsync(new CommandRequest(binding.Command!, input, CommandCaller.Local), Token);
    }

    public async Task ChangeAsync(string subcommand)
    {
        var result = await RunAsync($"module job {subcommand} walker walk/a");
        Assert.True(result.IsSuccess, result.Status);
    }

    public Task BehaveAsync(string? behavior) => Backend.SetOptionAsync("mgr/walker/behavior", behavior, Token);

    public async Task StepAsync(string? behavior = null)
    {
        await BehaveAsync(behavior);
        await ChangeAsync("resume");
    }

    /// <summary>Waits until a member of <c>module job show</c> contains the text.</summary>
    public Task<JsonNode> UntilAsync(string member, string text, string id = "walk/a") => Eventually.SeeAsync(
        async () => JsonNode.Parse((await RunAsync($"module job show walker {id}")).OutputText)!,
        job => $"{job[member]}".Contains(text, StringComparison.Ordinal),
        $"{member} is {text}",
        Token);

    public Task UntilCallsAsync(string calls) => Eventually.SeeAsync(() => Calls, seen => seen == calls, calls, Token);

    public Task UntilCallsAsync(int count) => Eventually.SeeAsync(() => Calls, seen => seen.Split(' ').Length == count, $"{count}", Token);

    /// <param name="text">Null waits for the check to be cleared.</param>
    public Task UntilCheckAsync(string? text) => Eventually.SeeAsync(
        () => Backend.Checks.GetValueOrDefault("MGR_MODULE_JOB")?.Summary ?? "no check",
        summary => summary.Contains(text ?? "no check", StringComparison.Ordinal),
        $"the check reports '{text}'",
        Token);

    public ValueTask DisposeAsync() => test.DisposeAsync();
}
