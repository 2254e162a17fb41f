using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>When one of the module's schedules is due.</summary>
internal sealed class TestSchedule
{
    private const double MaxSeconds = 3650 * 86400.0;

    private readonly CronTimes? _cron;
    private readonly Func<double> _seconds = static () => 0;
    private DateTimeOffset _lastDue;

    /// <exception cref="ModuleCallException">The manager would refuse the declaration.</exception>
    public TestSchedule(JsonNode declaration, JsonNode options, IDictionary<string, string> stored, DateTimeOffset start)
    {
        Name = (string)declaration["name"]!;
        _lastDue = start;
        if (!Regex.IsMatch(Name, @"^[A-Za-z_][A-Za-z0-9_.-]{0,63}\z"))
        {
            throw Invalid("the name must have at most 64 letters, digits, '_', '.' and '-'");
        }

        if ((string?)declaration["every"] is { } every)
        {
            var seconds = OptionTexts.Seconds(every) is >= 1 and <= MaxSeconds and var valid
                ? valid
                : throw Invalid($"'{every}' is not an interval from 1s to 3650d");
            _seconds = () => seconds;
        }
        else if ((string?)declaration["every_option"] is { } name)
        {
            var option = options.AsArray().First(option => (string?)option!["name"] == name)!;
            _seconds = () => SecondsOf(option, stored.TryGetValue(name, out var text) ? text : null);
        }
        else
        {
            try
            {
                _cron = new CronTimes((string)declaration["cron"]!, (string?)declaration["timezone"]);
            }
            catch (FormatException error)
            {
                throw Invalid(error.Message);
            }
        }
    }

    public string Name { get; }

    public DateTimeOffset? Previous { get; private set; }

    /// <summary>The next run, or null if there is none. Runs that were missed merge into the latest of them.</summary>
    public DateTimeOffset? NextDue(DateTimeOffset now)
    {
        var due = After(_lastDue);
        while (due < now && After(due.Value) is { } later && later <= now)
        {
            due = later;
        }

        return due;
    }

    public void Record(DateTimeOffset due, bool isManual)
    {
        Previous = due;
        _lastDue = isManual ? _lastDue : due;
    }

    private static double SecondsOf(JsonNode option, string? stored)
    {
        var text = stored ?? ValueConversion.ScalarText(option["default"]) ?? "0";
        var isMilliseconds = (string?)option["type"] == "millisecs" && text.All(char.IsAsciiDigit);
        return (OptionTexts.Seconds(text) ?? 0) / (isMilliseconds ? 1000 : 1);
    }

    private DateTimeOffset? After(DateTimeOffset time) => _cron is not null ? _cron.Next(time)
        : _seconds() is > 0 and var seconds ? time.AddSeconds(Math.Clamp(seconds, 1, MaxSeconds))
        : null;

    private ModuleCallException Invalid(string problem) => new(-ErrorCode.Invalid, $"schedule '{Name}': {problem}");
}
