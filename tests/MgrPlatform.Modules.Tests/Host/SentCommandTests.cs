using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>Commands to and from a real module on each runtime.</summary>
[Trait("tier", "slow")]
public sealed class SentCommandTests
{
    /// <summary>A module and its isolation; null leaves the manifest as it is.</summary>
    public static IEnumerable<TheoryDataRow<string, string?>> Runtimes =>
    [
        new("asker_py", null),
        new("asker_js", null),
        new("asker_net", null),
        new("asker_net", "host"),
        new TheoryDataRow<string, string?>("asker_js", "child").WithTrait("matrix", "full"),
        new TheoryDataRow<string, string?>("asker_net", "shared").WithTrait("matrix", "full"),
    ];

    [Theory]
    [MemberData(nameof(Runtimes))]
    public async Task A_module_has_the_result_of_its_command_when_it_is_notified(string module, string? isolation)
    {
        await using var test = await StartAsync(module, isolation);

        Assert.Equal("0", await OutputAsync(test, "asker early", ("send", "osd dump")));
        Assert.Equal("0", await OutputAsync(test, "asker early", ("send", "not in the manifest")));
    }

    [Theory]
    [MemberData(nameof(Runtimes))]
    public async Task A_command_that_is_nested_too_deeply_is_refused_in_both_directions_and_the_module_keeps_running(
        string module, string? isolation)
    {
        await using var test = await StartAsync(module, isolation);

        foreach (var depth in (int[])[16, 62, 63, 200])
        {
            Assert.Contains("levels deep", await OutputAsync(test, "asker nested", ("depth", depth)), StringComparison.Ordinal);
            var refused = await test.CallAsync("asker nested", ("depth", 1), ("x", Nested(depth)));
            Assert.Equal((-Errno.Invalid, "the command is nested more than 16 levels deep"), (refused.Code, refused.Status));
        }

        // This is within the limit, but Ceph accepts no list of lists.
        Assert.Equal(
            "the argument 'x' of 'osd dump' must be text, a number, true, false or a list of these",
            await OutputAsync(test, "asker nested", ("depth", 15)));
        Assert.Equal("", await OutputAsync(test, "asker nested", ("depth", 1), ("x", Nested(15))));
        Assert.Single(test.Backend.Sent);
        Assert.Equal(1, test.Module(module).Runs);
    }

    [Fact]
    public async Task A_command_with_a_lone_surrogate_is_refused_and_does_not_occupy_the_module()
    {
        await using var test = await StartAsync("asker_py", null);
        var command = JsonNode.Parse("""{"prefix": "asker nested", "depth": 1, "x": ["\ud800"]}""")!.AsObject();

        var refused = await test.Host.ExecuteAsync(
            new CommandRequest(command, default, CommandCaller.Local), TestContext.Current.CancellationToken);

        Assert.Equal(-Errno.Invalid, refused.Code);
        Assert.Equal("", await OutputAsync(test, "asker nested", ("depth", 1)));
    }

    [Theory]
    [InlineData("shared")]
    [InlineData("host")]
    public async Task A_dotnet_module_in_a_common_process_can_create_a_named_culture(string isolation)
    {
        await using var test = await StartAsync("asker_net", isolation);

        Assert.Equal("1.5", await OutputAsync(test, "asker culture"));
    }

    private static JsonNode Nested(int depth) =>
        JsonNode.Parse(new string('[', depth) + new string(']', depth), documentOptions: new JsonDocumentOptions { MaxDepth = depth })!;

    private static async Task<string> OutputAsync(TestModuleHost test, string prefix, params (string Name, JsonNode Value)[] arguments)
    {
        var result = await test.CallAsync(prefix, arguments);
        Assert.True(result.IsSuccess, result.Status);
        return result.OutputText;
    }

    private static async Task<TestModuleHost> StartAsync(string module, string? isolation)
    {
        var built = module == "asker_net" ? await BuiltGreeter.BuildAsync("asker_net", "v1") : null;
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            if (built is null)
            {
                TestModules.Copy(module, plugins);
            }
            else
            {
                BuiltGreeter.Install(built, module, plugins);
            }

            if (isolation is not null)
            {
                TestModules.Place(module, plugins, isolation);
            }

            backend.Enable(module);
        });
        await test.UntilRunningAsync(module);
        return test;
    }
}
