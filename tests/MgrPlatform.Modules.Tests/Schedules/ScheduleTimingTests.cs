using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Features.Schedules;
using MgrPlatform.Modules.Tests.Services;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Schedules;

public sealed class ScheduleTimingTests
{
    [Fact]
    public void The_shared_cron_cases_are_what_the_manager_computes()
    {
        var cases = JsonNode.Parse(File.ReadAllText(RepositoryFolder.File("plugin-sdk/protocol/cron-cases.json")))!.AsArray();

        Assert.NotEmpty(cases);
        Assert.All(cases, static one =>
        {
            var timing = CronTiming.Parse($"{one!["cron"]}", $"{one["timezone"]}");
            var expected = one["next"]!.AsArray().Select(static time => Time($"{time}")).ToList();
            var cursors = expected.Prepend(Time($"{one["after"]}")).SkipLast(1);
            Assert.Equal(expected, cursors.Select(cursor => timing.Next(cursor, default)!.Value));
            Assert.Equal(expected[^1], timing.Latest(expected[0], expected[^1].AddSeconds(59)));
        });
    }

    [Theory]
    [InlineData("* * * * *", "2036-06-01T12:34:00Z")]
    [InlineData("0 0 1 1 *", "2036-01-01T00:00:00Z")]
    [InlineData("* * * 2 *", "2036-02-29T23:59:00Z")]
    public void Ten_years_of_missed_occurrences_give_the_latest(string cron, string latest)
    {
        var timing = CronTiming.Parse(cron, "UTC");
        var first = timing.Next(Time("2026-01-01T00:00:00Z"), default)!.Value;

        Assert.Equal(Time(latest), timing.Latest(first, Time("2036-06-01T12:34:56Z")));
    }

    [Theory]
    [InlineData("90", "every 1m30s")]
    [InlineData("1h 30m", "every 1h30m")]
    [InlineData("1.5h", "every 1h30m")]
    [InlineData("1500ms", "every 1s500ms")]
    [InlineData("2w", "every 14d")]
    public void An_interval_is_read_with_its_units(string every, string shown) =>
        Assert.Equal(shown, $"{Read($$"""{"name": "a", "every": "{{every}}"}""").Timing}");

    [Theory]
    [InlineData(""" "every": "500ms" """, "'every' is '500ms'; expected a time from 1s")]
    [InlineData(""" "every": "1h30" """, "'every' is '1h30'")]
    [InlineData(""" "every": "99999999999999999999w" """, "expected a time from 1s to 3650d")]
    [InlineData(""" "every": "5m", "cron": "* * * * *" """, "exactly one of")]
    [InlineData(""" "every": "5m", "timeout_s": 0 """, "'timeout_s' must be")]
    [InlineData(""" "every_option": "intervall" """, "'intervall', which the module does not declare")]
    [InlineData(""" "every_option": "flag" """, "its type must be secs")]
    [InlineData(""" "cron": "0 0 2 * * *" """, "must have 5 fields")]
    [InlineData(""" "cron": "0 24 * * *" """, "'0 24 * * *' is invalid")]
    [InlineData(""" "cron": "H 2 * * *" """, "has an H")]
    [InlineData(""" "cron": "0 0 30 2 *" """, "is never due")]
    [InlineData(""" "cron": "0 2 * * *", "timezone": "Europe/Atlantis" """, "'Europe/Atlantis' is unknown")]
    [InlineData(""" "cron": "0 2 * * *", "timezone": "Europe" """, "'Europe' is unknown")]
    [InlineData(""" "cron": "0 2 * * *", "timezone": "localtime" """, "'localtime' is unknown")]
    public void A_bad_declaration_names_the_schedule_and_the_mistake(string members, string problem)
    {
        var error = Assert.Throws<FormatException>(() => Read($$"""{"name": "a", {{members}}}"""));

        Assert.StartsWith("schedule 'a': ", error.Message, StringComparison.Ordinal);
        Assert.Contains(problem, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("secs", null, "every 5m", false)]
    [InlineData("secs", "2h", "every 2h", false)]
    [InlineData("secs", "soon", "", true)]
    [InlineData("secs", "0", "", false)]
    [InlineData("text", null, "", false)]
    [InlineData("text", "1d", "every 1d", false)]
    [InlineData("text", "soon", "", true)]
    [InlineData("text", "0.5", "", true)]
    public void An_option_gives_the_interval(string option, string? stored, string shown, bool hasProblem)
    {
        var options = stored is null ? [] : new Dictionary<string, string> { [$"mgr/m/{option}"] = stored };

        var timing = Read($$"""{"name": "a", "every_option": "{{option}}"}""").Resolve("m", options, out var problem);

        Assert.Equal((shown, hasProblem), ($"{timing}", problem.Length > 0));
    }

    private static DateTimeOffset Time(string text) => DateTimeOffset.Parse(text, CultureInfo.InvariantCulture);

    private static ScheduleDeclaration Read(string schedule) => Assert.Single(FakeHost.Declare(JsonElement.Parse($$"""
        {"options": [{"name": "secs", "type": "secs", "default": 300}, {"name": "text"}, {"name": "flag", "type": "bool"}],
         "schedules": [{{schedule}}]}
        """)).All<ScheduleDeclaration>());
}
