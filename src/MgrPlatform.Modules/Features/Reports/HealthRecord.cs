using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Features.Reports;

/// <summary>The health checks of one module, stored for the next manager. The record is named after the module.</summary>
internal sealed record HealthRecord(int Format, ImmutableArray<RaisedCheck> Checks)
{
    public const int CurrentFormat = 1;

    /// <summary>Below the monitors' default limit of 64 KiB for a key. The JSON is ASCII.</summary>
    private const int MaxLength = 60 << 10;
    private const int MinTextLength = 32;

    public static readonly RecordSet<HealthRecord> Records = new("mgr/.health/", CurrentFormat, HealthJson.Default.HealthRecord)
    {
        IsValid = static (_, record) => record.Checks.All(IsComplete)
            && record.Checks.DistinctBy(static raised => raised.Code).Count() == record.Checks.Length,
        Fallback = "The module's health checks are missing until it sets them again; remove the key with 'ceph config-key rm {key}'",
        IsPurged = true,
    };

    /// <summary>Shortens the details, and then the other texts, until the record fits a key.</summary>
    /// <returns>Null if there are no checks.</returns>
    public static string? Encode(ImmutableArray<RaisedCheck> checks)
    {
        var text = checks.IsEmpty ? null : Records.Encode(new HealthRecord(CurrentFormat, checks));
        for (var bytes = MaxLength / 2; text?.Length > MaxLength && bytes >= MinTextLength; bytes /= 2)
        {
            var shortened = checks.ToDictionary(static raised => raised.Code, static raised => raised.Check);
            HealthBudget.Truncate(shortened, bytes);
            text = Records.Encode(new HealthRecord(CurrentFormat, [.. checks.Select(raised => raised with
            {
                Check = shortened[raised.Code] with { Summary = ModuleText.Cut(raised.Check.Summary, bytes) },
                Advice = raised.Advice is { } advice && advice.Explanation.Length + advice.Remedy.Length <= bytes ? advice : null,
            })]));
        }

        return text;
    }

    /// <summary>The deserializer lets null into arrays.</summary>
    private static bool IsComplete(RaisedCheck? raised) =>
        raised is not null && raised.Check.Detail.Concat(raised.Schedules).All(static text => text is not null);
}
