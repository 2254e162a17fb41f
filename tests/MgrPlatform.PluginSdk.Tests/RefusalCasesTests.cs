using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.PluginSdk.Tests;

public sealed partial class RefusalCasesTests
{
    [Fact]
    public Task The_test_host_refuses_the_calls_that_the_manager_refuses() => Assert.AllAsync(Cases("calls"), static async call =>
    {
        var host = new RecordedHost(new TestHostSetup(), manifest: null, snapshot: null);
        var error = await Record.ExceptionAsync(
            () => host.CallAsync($"{call["method"]}", call["params"]!.AsObject(), TestContext.Current.CancellationToken).AsTask());
        Assert.Equal((int)call["errno"]!, error is null ? 0 : -Assert.IsType<ModuleCallException>(error).Errno);
    });

    [Fact]
    public void The_test_host_refuses_the_tables_that_the_manager_refuses() => Assert.All(
        Cases("tables"), static one => Assert.Equal(-(int)one["errno"]!, (int?)CallRules.Checked(one.AsObject())["retval"] ?? 0));

    [Fact]
    public void The_test_host_refuses_the_schedules_that_the_manager_refuses() => Assert.All(
        Cases("schedules"), static one => Assert.Throws<FormatException>(() => new CronTimes($"{one["cron"]}", $"{one["timezone"]}")));

    private static JsonNode[] Cases(string kind)
    {
        var text = File.ReadAllText(TestFiles.Find("plugin-sdk/protocol/refusal-cases.json"));
        text = Letters().Replace(text, static count => new string('x', int.Parse(count.Groups[1].Value, CultureInfo.InvariantCulture)));
        JsonNode[] cases = [.. JsonNode.Parse(text)![kind]!.AsArray().OfType<JsonNode>()];
        Assert.NotEmpty(cases);
        return cases;
    }

    [GeneratedRegex("<([0-9]+)>")]
    private static partial Regex Letters();
}
