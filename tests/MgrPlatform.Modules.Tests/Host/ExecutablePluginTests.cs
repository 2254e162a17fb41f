using System.Diagnostics;
using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A program without an SDK as a plugin: the example of the protocol's docs, as it stands there.</summary>
[Collection(AloneCollection.Name)]
public sealed class ExecutablePluginTests
{
    private static readonly string Page = File.ReadAllText(RepositoryFolder.File("plugin-sdk/protocol/any-language.md"));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_example_handles_commands_reloads_and_is_restricted_by_its_manifest()
    {
        Require.Runtime("c");
        await using var test = await StartAsync(Block("json"));
        test.Backend.Documents.Replace("osd_map", static () => """{"osds": [{}, {}], "features": 18446744073709551615}"""u8.ToArray());

        await test.Host.WhenSettledAsync(Token); // The first start must not find a program that the linker is still writing.
        await BuildAsync(test, Block("c"));
        Assert.Equal("Hello, Ada! There are 2 OSDs.\n", (await test.CallAsync("hello", ("person", "Ada"))).OutputText);
        Assert.Equal("executable", test.Module("hello").Kind);

        var building = BuildAsync(test, Block("c").Replace("Hello, ", "Hi, ", StringComparison.Ordinal));
        while (!building.IsCompleted)
        {
            Assert.EndsWith(", world! There are 2 OSDs.\n", (await test.CallAsync("hello")).OutputText, StringComparison.Ordinal);
        }

        await building;
        test.Backend.Documents.Replace("osd_map", static () => JsonSerializer.SerializeToUtf8Bytes(new { osds = new int[500_000] }));
        Assert.Equal("Hi, world! There are 500000 OSDs.\n", (await test.CallAsync("hello")).OutputText);

        test.WriteFile("hello", "plugin.json", Block("json").Replace("osd_map", "health", StringComparison.Ordinal));
        Assert.Null(await test.Host.ReloadAsync("hello", Token));
        Assert.Contains("module 'hello' may not", (await test.CallAsync("hello")).Status, StringComparison.Ordinal);
        Assert.Equal(0, test.Module("hello").Restarts);
    }

    [Theory]
    [InlineData("""["./hello"]""", "build it first")]
    [InlineData("""["./plugin.json"]""", "run 'chmod +x' on it")]
    [InlineData("""["plugin.json"]""", "in the plugin's folder, write \"./plugin.json\"")]
    [InlineData("""["no-such-interpreter", "x"]""", "no-such-interpreter is not installed")]
    [InlineData("""["../other/hello"]""", "must be inside the plugin's folder")]
    [InlineData("\"./hello\"", "must be a list")]
    [InlineData("[]", "must be a list")]
    [InlineData("""["./hello"], "language": "go" """, "remove one of the two fields")]
    [InlineData("""["cat", "-", "/dev/null/x"]""", "/dev/null/x")]
    [InlineData("""["tail", "-f", "/dev/null"], "limits": {"start_timeout_s": 1}""", "did not connect to the manager within 1 s")]
    public async Task An_executable_that_does_not_start_a_module_is_reported_with_the_reason(string command, string reason)
    {
        await using var test = await StartAsync($$"""{"name": "hello", "command": {{command}} }""");

        var status = await test.UntilAsync(
            "hello", static status => status.State is ModuleState.Failed or ModuleState.Backoff or ModuleState.Unsupported, "refused");

        Assert.Contains(reason, status.Reason + status.LastError + test.Logs("hello"), StringComparison.Ordinal);
    }

    private static string Block(string language) => Page.Split($"```{language}\n")[1].Split("```")[0];

    private static Task<TestModuleHost> StartAsync(string manifest) => TestModuleHost.StartAsync(
        (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "hello", "plugin.json", manifest);
            backend.Enable("hello");
        },
        static options => options with { ScanInterval = TimeSpan.Zero });

    private static async Task BuildAsync(TestModuleHost test, string code)
    {
        test.WriteFile("hello", "hello.c", code);
        var run = await ToolRun.RunAsync(new ProcessStartInfo("sh", ["-c", Block("sh")]) { WorkingDirectory = test.Plugins }, Token);
        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Null(await test.Host.ReloadAsync("hello", Token));
    }
}
