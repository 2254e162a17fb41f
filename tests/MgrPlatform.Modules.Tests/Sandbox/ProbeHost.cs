using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Runs.Sandbox.Kernel;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Modules.Tests.Sandbox;

/// <summary>A module host with one sandboxed module, which performs the operations that a test names.</summary>
internal sealed class ProbeHost(TestModuleHost test, string name) : IAsyncDisposable
{
    private static readonly Lazy<Task<string>> BuiltC = new(CompileAsync);

    public TestModuleHost Test => test;

    public string Name => name;

    public ModuleStatus Status => test.Module(name);

    public string DataDirectory => Path.Combine(test.Folder, "state", "data", name);

    /// <summary>Skips the test on a kernel that cannot do what it expects.</summary>
    public static void RequireAbi(int abi) => Assert.SkipUnless(
        KernelSupport.OfThisHost(null) is { CanSupervise: true } kernel && kernel.LandlockAbi >= abi, $"needs Landlock ABI {abi}");

    /// <param name="runtime"><c>python</c>, <c>python-unforked</c>, <c>node</c>, <c>jint</c>, <c>dotnet</c> or <c>c</c>.</param>
    /// <param name="abi">Null for all that the kernel has.</param>
    public static async Task<ProbeHost> CreateAsync(
        string runtime, int? abi = null, Action<JsonObject>? change = null, Action<string, MemoryBackend>? prepare = null)
    {
        Require.Runtime(runtime);
        RequireAbi(abi ?? 1);
        var name = runtime switch { "node" or "jint" => "probe_js", "dotnet" => "probe_net", "c" => "probe_c", _ => "probe_py" };
        var built = runtime switch { "dotnet" => await BuiltGreeter.BuildAsync(name, "v1"), "c" => await BuiltC.Value, _ => null };
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModules.Copy(name, plugins);
                if (built is not null)
                {
                    BuiltGreeter.Install(built, name, plugins);
                }

                var manifest = JsonNode.Parse(File.ReadAllText(Path.Combine(plugins, name, "plugin.json")))!.AsObject();
                if (name == "probe_js")
                {
                    manifest["engine"] = runtime;
                }

                change?.Invoke(manifest);
                TestModuleHost.WriteFile(plugins, name, "plugin.json", manifest.ToJsonString());
                prepare?.Invoke(plugins, backend);
                backend.Enable(name);
            },
            options => options with { HighestLandlockAbi = abi, ForksPython = runtime == "python", ScanInterval = TimeSpan.Zero });
        return new ProbeHost(test, name);
    }

    /// <summary>The same, and waits until the module runs.</summary>
    public static async Task<ProbeHost> StartAsync(
        string runtime, int? abi = null, Action<JsonObject>? change = null, Action<string, MemoryBackend>? prepare = null)
    {
        var probe = await CreateAsync(runtime, abi, change, prepare);
        try
        {
            var status = await probe.Test.UntilAsync(
                probe.Name, static status => status.State is ModuleState.Running or ModuleState.Failed or ModuleState.Backoff, "settled");
            Assert.True(status.State == ModuleState.Running, $"{status.Reason}\n{probe.Test.Logs(probe.Name)}");
            return probe;
        }
        catch
        {
            await probe.DisposeAsync();
            throw;
        }
    }

    public Task<CommandResult> TryAsync(string operation, object target) =>
        test.CallAsync("probe", ("operation", operation), ("target", $"{target}"));

    /// <summary>Returns the output of an operation that must succeed.</summary>
    public async Task<string> DoAsync(string operation, object target)
    {
        var result = await TryAsync(operation, target);
        Assert.True(result.IsSuccess, $"{operation} {target}: {result.Status}");
        return result.OutputText;
    }

    /// <summary>Returns the error of an operation that must fail.</summary>
    public async Task<string> FailAsync(string operation, object target)
    {
        var result = await TryAsync(operation, target);
        Assert.False(result.IsSuccess, $"{operation} {target} succeeded");
        return result.Status;
    }

    /// <summary>Sets an option that changes the sandbox, and waits for the new run.</summary>
    public Task SetAsync(string option, string? value) =>
        ReloadedByAsync(() => test.Backend.SetOptionAsync($"mgr/{name}/{option}", value, CancellationToken.None));

    public async Task ReloadedByAsync(Func<Task> change)
    {
        var before = Status.ProcessId;
        await change();
        await test.UntilAsync(name, status => status.State == ModuleState.Running && status.ProcessId != before, "reloaded");
    }

    public async Task<JsonNode> SandboxInfoAsync() =>
        JsonNode.Parse((await test.CallAsync("module info", ("module", name), ("format", "json"))).OutputText)!["sandbox"]!;

    /// <summary>Creates a file outside every directory that the module is granted.</summary>
    public string CreateFile(string path, string text = "secret")
    {
        var full = Path.Combine(test.Folder, path);
        Directory.CreateDirectory(Path.GetDirectoryName(full)!);
        File.WriteAllText(full, text);
        return full;
    }

    public ValueTask DisposeAsync() => test.DisposeAsync();

    private static async Task<string> CompileAsync()
    {
        var output = Directory.CreateTempSubdirectory("mgrp-build-").FullName;
        var source = RepositoryFolder.File("tests/assets/modules/probe_c/probe.c");
        var compiler = new ProcessStartInfo("cc", ["-o", $"{output}/probe", source, "-ljansson"]);
        var run = await ToolRun.RunAsync(compiler, CancellationToken.None);
        Assert.True(run.ExitCode == 0, run.Everything);
        return output;
    }
}
