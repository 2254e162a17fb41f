using System.Collections.Immutable;
using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Features.Background;
using MgrPlatform.Modules.Runs.Declarations;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>A schedule as its module declares it. It has either a fixed timing, or an option that holds its interval.</summary>
internal sealed record ScheduleDeclaration(
    string Name, string Description, ScheduleTiming? Timing, OptionDeclaration? IntervalOption, TimeSpan Timeout) : IDeclaredItem
{
    private const int MaxSchedules = 64;
    private const double DefaultTimeoutSeconds = 3600;

    /// <summary>In milliseconds this still fits the 32-bit timers of the runners.</summary>
    private const double MaxTimeoutSeconds = 14 * 86400;

    private static readonly string[] Timings = ["every", "every_option", "cron"];
    private static readonly string[] IntervalTypes = ["secs", "millisecs", "int", "uint", "float", "str"];

    public static DeclarationSection Section { get; } = new("schedules", static input => ReadAll(input.Json, input.Options));

    public string Summary => IntervalOption is { } option ? $"{Name} (interval from option {option.Name})" : $"{Name} ({Timing})";

    public bool IsBackgroundWork => true;

    public string? FollowedOption => IntervalOption?.Name;

    public static bool IsIn(ModuleDeclarations declarations, string name) =>
        declarations.All<ScheduleDeclaration>().Any(schedule => schedule.Name == name);

    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    private static ImmutableArray<ScheduleDeclaration> ReadAll(JsonElement declarations, ImmutableArray<OptionDeclaration> options)
    {
        var schedules = Objects(declarations, "schedules", MaxSchedules)
            .Select((schedule, index) => Read(schedule, index, options)).ToImmutableArray();
        RefuseDuplicates(schedules.Select(static schedule => schedule.Name), "schedule");
        return schedules;
    }

    /// <summary>The timing with the module's current options.</summary>
    /// <param name="problem">Why the option's value cannot be used; empty when it can.</param>
    /// <returns>Null when the option disables the schedule, or has a problem.</returns>
    public ScheduleTiming? Resolve(string module, IReadOnlyDictionary<string, string> options, out string problem)
    {
        problem = "";
        if (IntervalOption is not { } option)
        {
            return Timing;
        }

        var key = StoreKey.Of(module, option.Name);
        if (options.TryGetValue(key, out var text) && new OptionTable(module, [option]).CheckStored(option.Name, text) is { } invalid)
        {
            problem = invalid.Problem;
            return null;
        }

        var value = OptionText.Read(option.Type, text ?? $"{option.Default}")?.Text ?? "";
        var seconds = value.Length == 0 ? 0 : IntervalTiming.ParseSeconds(value) / (option.Type == "millisecs" ? 1000 : 1);
        var timing = IntervalTiming.FromSeconds(seconds);
        if (timing is null && seconds != 0)
        {
            problem = $"the option {key} is '{ModuleText.Cut(value, 64)}'; expected 0 or {IntervalTiming.Expected}";
        }

        return timing;
    }

    private static ScheduleDeclaration Read(JsonElement schedule, int index, ImmutableArray<OptionDeclaration> options)
    {
        var name = WorkName.Read(schedule, $"schedules[{index}].");
        try
        {
            if (Timings.Where(member => TryGet(schedule, member, out _)).ToList() is not [var kind])
            {
                throw new FormatException($"it needs exactly one of {string.Join(", ", Timings)}");
            }

            var text = Text(schedule, kind, "");
            ScheduleTiming? timing = kind switch
            {
                "every" => IntervalTiming.FromSeconds(IntervalTiming.ParseSeconds(text))
                    ?? throw new FormatException($"'every' is '{text}'; expected {IntervalTiming.Expected}"),
                "cron" => CronTiming.Parse(text, Text(schedule, "timezone", "", "UTC")),
                _ => null,
            };
            var option = timing is null ? FindOption(text, options) : null;
            return new ScheduleDeclaration(name, ModuleText.OneLine(Text(schedule, "desc", "", "")), timing, option, ReadTimeout(schedule));
        }
        catch (FormatException error)
        {
            throw new FormatException($"schedule '{name}': {error.Message}", error);
        }
    }

    private static OptionDeclaration FindOption(string name, ImmutableArray<OptionDeclaration> options)
    {
        var option = options.FirstOrDefault(option => option.Name == name)
            ?? throw new FormatException($"its interval is the option '{name}', which the module does not declare");
        return IntervalTypes.Contains(option.Type) && !option.IsSecret
            ? option
            : throw new FormatException($"the option '{name}' must not be secret, and its type must be {string.Join(", ", IntervalTypes)}");
    }

    private static TimeSpan ReadTimeout(JsonElement schedule)
    {
        var seconds = TryGet(schedule, "timeout_s", out var given) ? Finite(given) : DefaultTimeoutSeconds;
        return seconds is > 0 and <= MaxTimeoutSeconds
            ? TimeSpan.FromSeconds(seconds.Value)
            : throw new FormatException($"'timeout_s' must be a number above 0 and at most {MaxTimeoutSeconds}");
    }
}
