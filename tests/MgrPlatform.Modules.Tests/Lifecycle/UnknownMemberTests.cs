using System.Text.Json;
using MgrPlatform.Modules.Runs.Logs;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class UnknownMemberTests
{
    private readonly List<string> _lines = [];
    private readonly UnknownMembers _members;

    public UnknownMemberTests()
    {
        var log = new ModuleLog("m", NullLogger.Instance, TimeProvider.System) { OnLine = line => _lines.Add($"{line.Level} {line.Text}") };
        _members = log.UnknownMembers;
    }

    [Theory]
    [InlineData("get", """{"name": "df", "x": 1}""", "^Information get.params .* 'x'; valid members: name, have, changes$")]
    [InlineData("set_health_checks", """{"checks": {"A": {"details": []}}}""", "^Warning .* 'details'; did you mean 'detail'")]
    [InlineData("get_assessment", """{"change": {"new_osds": [{"deviceClass": ""}]}}""", "^Warning .* did you mean 'device_class'")]
    public void An_unknown_member_is_logged_once(string method, string parameters, string pattern)
    {
        _members.CheckParameters(method, JsonElement.Parse(parameters));
        _members.CheckParameters(method, JsonElement.Parse(parameters));

        Assert.Matches(pattern, Assert.Single(_lines));
    }

    [Theory]
    [InlineData("send_command", """{"cmd": {"prefix": "a", "pool": "b"}, "trigger": "serve"}""")]
    [InlineData("start_job", """{"state": {"nmae": 1}}""")]
    [InlineData("a_later_notification", """{"x": 1}""")]
    [InlineData("get", "7")]
    public void The_data_of_a_module_is_not_checked(string method, string parameters)
    {
        _members.CheckParameters(method, JsonElement.Parse(parameters));

        Assert.Empty(_lines);
    }

    [Fact]
    public void At_most_a_hundred_members_are_remembered()
    {
        for (var number = 0; number < 200; number++)
        {
            _members.CheckResult("command", JsonElement.Parse($$"""{"x{{number}}": 1}"""));
        }

        Assert.Equal(100, _lines.Count);
    }
}
