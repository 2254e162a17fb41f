using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Storage;

public sealed class UnreadableRecordTests
{
    private const string Code = "MGR_MODULE_RECORD";

    [Theory]
    [InlineData("mgr/.secrets/m/token", "hunter2", "is damaged. The secret counts as not set")]
    [InlineData("mgr/.secrets/m/token", """{"format":2,"value":"hunter2"}""", "has format 2")]
    [InlineData("mgr/.actions/m/0", "[]", "is damaged. The action log omits")]
    [InlineData("mgr/.modes/m", "act", "is damaged. The module is in observe mode")]
    [InlineData("mgr/.schedules/m/s/pause", "null", "is damaged. The schedule is paused")]
    [InlineData("mgr/.schedules/m/s/7", """{"format":1}""", "is damaged. The schedule counts from now")]
    [InlineData("mgr/.purges/m", """{"format":1,"id":"../x"}""", "is damaged. The module does not start")]
    [InlineData("mgr/.packages/modules/m", """{"format":1,"current":{"version":"1","sha256":"../x"}}""", "is damaged")]
    [InlineData("mgr/.packages/managers/y", """{"format":1e99}""", "is damaged")]
    public async Task Health_names_an_unreadable_key_without_its_value_until_it_is_removed(string key, string value, string problem)
    {
        await using var test = await TestModuleHost.StartAsync(static (_, _) => { });

        await test.Backend.SetStoreAsync(key, value, TestContext.Current.CancellationToken);
        await test.Backend.UntilAsync(static backend => backend.Checks.ContainsKey(Code), "the check is raised", Eventually.Limit);

        var detail = Assert.Single(test.Backend.Checks[Code].Detail);
        Assert.Contains($"{key} {problem}", detail, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", detail, StringComparison.Ordinal);
        await test.Backend.SetStoreAsync(key, null, TestContext.Current.CancellationToken);
        await test.Backend.UntilAsync(static backend => !backend.Checks.ContainsKey(Code), "the check is cleared", Eventually.Limit);
    }
}
