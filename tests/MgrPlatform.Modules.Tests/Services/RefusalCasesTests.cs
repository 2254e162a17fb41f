using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Tables;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Services;

public sealed partial class RefusalCasesTests
{
    [Fact]
    public async Task The_manager_refuses_the_shared_calls()
    {
        await using var host = new FakeHost();
        var agent = host.Add("probe", PluginCapabilities.Unrestricted);

        await Assert.AllAsync(Cases("calls"), async call =>
        {
            var error = await Record.ExceptionAsync(() => host.CallAsync(agent, $"{call["method"]}", call["params"]!.ToJsonString()));
            Assert.Equal((int)call["errno"]!, error is null ? 0 : -Assert.IsType<MgrPlatform.PluginSdk.ModuleCallException>(error).Errno);
        });
    }

    [Fact]
    public void The_manager_refuses_the_shared_tables() => Assert.All(Cases("tables"), static one => Assert.Equal(
        (int)one["errno"]! == 0 ? null : typeof(FormatException),
        Record.Exception(() => ResultTable.Read(JsonElement.Parse(one["table"]!.ToJsonString())))?.GetType()));

    [Fact]
    public void The_manager_refuses_the_shared_schedules() => Assert.All(
        Cases("schedules"), static one => Assert.Throws<FormatException>(() => CronTiming.Parse($"{one["cron"]}", $"{one["timezone"]}")));

    [Fact]
    public void A_time_zone_in_the_wrong_case_is_refused_also_after_the_right_one_was_used()
    {
        _ = CronTiming.Parse("0 2 * * *", "America/Lima");

        Assert.Throws<FormatException>(() => CronTiming.Parse("0 2 * * *", "America/LIMA"));
    }

    private static JsonNode[] Cases(string kind)
    {
        var text = File.ReadAllText(RepositoryFolder.File("plugin-sdk/protocol/refusal-cases.json"));
        text = Letters().Replace(text, static count => new string('x', int.Parse(count.Groups[1].Value, CultureInfo.InvariantCulture)));
        JsonNode[] cases = [.. JsonNode.Parse(text)![kind]!.AsArray().OfType<JsonNode>()];
        Assert.NotEmpty(cases);
        return cases;
    }

    [GeneratedRegex("<([0-9]+)>")]
    private static partial Regex Letters();
}
