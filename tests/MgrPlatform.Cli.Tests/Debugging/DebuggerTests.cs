using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MgrPlatform.Cli.Scaffold;
using MgrPlatform.Cli.Tests.Manual;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Debugging;

[Trait("matrix", "full")]
public sealed class DebuggerTests : IDisposable
{
    private const string Python = "/usr/bin/python3";

    private readonly string _parent = Directory.CreateTempSubdirectory("mgrp-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Snapshot => RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot");

    private string Folder => $"{_parent}/hello";

    public void Dispose() => Directory.Delete(_parent, recursive: true);

    [Fact]
    public async Task A_python_breakpoint_is_hit_before_and_after_a_save()
    {
        RequireDebugpy();
        var file = Generate("python", "module.py");
        var line = LineOf(file, "return HandleCommandResult");
        await using var dev = StartDebugged(["module", "dev"], Folder);
        var port = await TargetAsync(dev);
        await dev.ExpectLineAsync("READY", Token);
        using var parent = new DapClient(port);
        await parent.AttachAsync(LaunchConfiguration(), file, line);
        using var first = new DapClient(port);
        await first.AttachAsync(await parent.EventAsync("debugpyAttach"), file, line);

        await dev.TypeAsync("hello Ada", Token);
        Assert.Equal("'Ada'", await first.EvaluateAtStopAsync("person"));
        await dev.ExpectLineAsync("Hello, Ada!", Token);

        Edit(file, "are up.", "are running.");
        using var second = new DapClient(port);
        await second.AttachAsync(await parent.EventAsync("debugpyAttach"), file, line);
        await dev.ExpectLineAsync("module hello: reloaded", Token);
        await dev.TypeAsync("hello Bob", Token);
        Assert.Equal("'Bob'", await second.EvaluateAtStopAsync("person"));
        await dev.ExpectLineAsync("are running.", Token);

        await dev.TypeAsync("hello Eve", Token);
        await second.EventAsync("stopped");
        await dev.StopAsync(Token);
    }

    [Fact]
    public async Task A_typescript_breakpoint_is_hit_before_and_after_a_save()
    {
        Require.Runtime("node");
        Require.TypeScript();
        var file = Generate("typescript", "index.ts");
        await using var dev = StartDebugged(["module", "dev"], Folder);
        var port = await TargetAsync(dev);
        await dev.ExpectLineAsync("READY", Token);
        await using var client = new RunningCommand(new ProcessStartInfo("node", ["inspect", $"127.0.0.1:{port}"]));
        await client.TypeUntilAsync("breakpoints", "No breakpoints yet", Token);
        await client.TypeAsync($"setBreakpoint('index.ts', {LineOf(file, "are up.")})", Token);
        await client.ExpectLineAsync("are up.", Token);
        await HitAsync("Ada", "are up.");

        Edit(file, "are up.", "are running.");
        await dev.ExpectLineAsync("waiting for the debugger to reconnect", Token);
        await client.TypeAsync("restart", Token);
        await dev.ExpectLineAsync("module hello: reloaded", Token);
        await HitAsync("Bob", "are running.");
        await dev.StopAsync(Token);

        async Task HitAsync(string person, string reply)
        {
            await dev.TypeAsync($"hello {person}", Token);
            await client.ExpectLineAsync("break in", Token);
            await client.TypeAsync("exec person", Token);
            await client.ExpectLineAsync($"'{person}'", Token);
            await client.TypeAsync("cont", Token);
            await dev.ExpectLineAsync(reply, Token);
        }
    }

    [Fact]
    public async Task A_dotnet_module_is_built_for_debugging_and_keeps_its_process_after_a_save()
    {
        var file = Generate("dotnet", "HelloModule.cs");
        Edit(file, "return $", "#if DEBUG\nperson += Environment.ProcessId;\n#endif\nreturn $");
        await using var dev = StartDebugged(["module", "dev"], Folder);
        var process = await TargetAsync(dev);
        await dev.ExpectLineAsync("READY", Token);

        Edit(file, "{Greeting},", "Ahoy,");
        await dev.ExpectLineAsync("module hello: reloaded", Token);
        await dev.TypeAsync("hello pid", Token);

        await dev.ExpectLineAsync($"Ahoy, pid{process}!", Token);
        await dev.StopAsync(Token);
    }

    [Fact]
    public async Task Run_waits_for_the_debugger_and_stops_while_the_module_loads()
    {
        RequireDebugpy();
        var file = Generate("python", "module.py");
        Edit(file, "class Module", "answer = 42\nbreakpoint()\nclass Module");
        await using var run = StartDebugged(["run"], "--from", Snapshot, "--module", Folder, "hello");
        var port = await TargetAsync(run);

        using var parent = new DapClient(port);
        await parent.AttachAsync(LaunchConfiguration(), file);
        using var child = new DapClient(port);
        await child.AttachAsync(await parent.EventAsync("debugpyAttach"), file);

        Assert.Equal("42", await child.EvaluateAtStopAsync("answer"));
        await run.ExpectLineAsync("Hello, world!", Token);
    }

    [Fact]
    public async Task A_port_in_use_is_reported()
    {
        Generate("python", "module.py");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        var run = await RunAsync("--debug", "--debug-port", $"{((IPEndPoint)listener.LocalEndpoint).Port}");

        Assert.Contains("choose another port with --debug-port", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("breakpoint()", "'mgrp run --debug'")]
    [InlineData("self.get('fsmap')", "did you mean 'fs_map'?")]
    public async Task A_common_mistake_gets_a_hint(string code, string hint)
    {
        PluginScaffold.Write(Folder, "python", SdkDirectory.Of("python"));
        Edit($"{Folder}/module.py", "greeting = ", $"{code}; greeting = ");

        Assert.Contains(hint, (await RunAsync()).Error, StringComparison.Ordinal);
    }

    private static void RequireDebugpy() =>
        Assert.SkipUnless(Directory.Exists("/usr/lib/python3/dist-packages/debugpy"), "needs python3-debugpy");

    private static void Edit(string file, string from, string to) =>
        File.WriteAllText(file, File.ReadAllText(file).Replace(from, to, StringComparison.Ordinal));

    private static int LineOf(string file, string text) =>
        Array.FindIndex(File.ReadAllLines(file), line => line.Contains(text, StringComparison.Ordinal)) + 1;

    /// <summary>The port or the PID that the command announces.</summary>
    private static async Task<int> TargetAsync(RunningCommand command)
    {
        var line = await command.ExpectLineAsync("attach a ", Token);
        return int.Parse(line.Split(';')[0].Split(' ', ':')[^1], CultureInfo.InvariantCulture);
    }

    /// <summary>The deadline is so short that any stop at a breakpoint would exceed it.</summary>
    private string Generate(string language, string source)
    {
        PluginScaffold.Write(Folder, language, SdkDirectory.Of(PluginScaffold.RuntimeOf(language)));
        var manifest = JsonNode.Parse(File.ReadAllText($"{Folder}/plugin.json"))!;
        manifest["limits"] = new JsonObject { ["command_deadline_s"] = 0.001 };
        File.WriteAllText($"{Folder}/plugin.json", manifest.ToJsonString());
        return $"{Folder}/{source}";
    }

    private JsonNode LaunchConfiguration() => JsonNode.Parse(File.ReadAllText($"{Folder}/.vscode/launch.json"))!["configurations"]![0]!;

    private Task<ToolRun> RunAsync(params string[] options) =>
        ToolRun.RunMgrpAsync(_parent, ["run", .. options, "--from", Snapshot, "--module", Folder, "hello"]);

    private RunningCommand StartDebugged(string[] subcommand, params string[] arguments)
    {
        var start = MgrpProgram.StartInfo(
            Path.Combine(AppContext.BaseDirectory, "mgrp.dll"),
            [.. subcommand, "--debug", "--debug-port", "0", "--python", Python, .. arguments]);
        start.WorkingDirectory = _parent;
        start.Environment["TMPDIR"] = _parent;
        return new RunningCommand(start);
    }
}
