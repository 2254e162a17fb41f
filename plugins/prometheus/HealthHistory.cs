using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>
/// Every health check that was ever raised. The stored format is that of Ceph's module, so either module can continue the other's
/// history.
/// </summary>
internal sealed record HealthHistory(ImmutableSortedDictionary<string, HealthHistory.Check> Checks)
{
    public const string Key = "health_history";

    private static readonly JsonSerializerOptions Format = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>Returns an empty history if the text cannot be parsed.</summary>
    public static HealthHistory Parse(string? stored)
    {
        try
        {
            return new((JsonSerializer.Deserialize<Dictionary<string, Check>>(stored ?? "{}", Format) ?? [])
                .Where(static check => check.Value is not null).ToImmutableSortedDictionary(StringComparer.Ordinal));
        }
        catch (JsonException)
        {
            return Parse(null);
        }
    }

    /// <param name="max">The maximum number of checks. Those that cleared longest ago are dropped first.</param>
    public HealthHistory With(JsonElement health, DateTimeOffset time, int max)
    {
        var now = time.ToUnixTimeMilliseconds() / 1000.0;
        var checks = Checks.ToDictionary(static check => check.Key, static check => check.Value with { Active = false });
        foreach (var raised in health.At("checks").Members())
        {
            var known = (Checks.GetValueOrDefault(raised.Name) ?? new Check(raised.Name, "", now, now, 0, false)) with
            {
                Severity = raised.Value.Text("severity"),
            };
            checks[raised.Name] = known.Active ? known : known with { LastSeen = now, Count = known.Count + 1, Active = true };
        }

        return new(checks.OrderByDescending(static check => (check.Value.Active, check.Value.LastSeen)).Take(max)
            .ToImmutableSortedDictionary(StringComparer.Ordinal));
    }

    public string ToJson() => JsonSerializer.Serialize(Checks, Format);

    public string ToTable()
    {
        static string Day(double seconds) =>
            DateTimeOffset.UnixEpoch.AddSeconds(seconds).ToString("yyyy/MM/dd HH:mm:ss", CultureInfo.InvariantCulture);
        static string Row(string name, string first, string last, string count, string active) =>
            $"{name,-24}  {first,-20}  {last,-20}  {count,5}  {active}\n";
        return Row("Healthcheck Name", "First Seen (UTC)", "Last seen (UTC)", "Count", "Active")
            + string.Concat(Checks.Values.Select(static check =>
                Row(check.Name, Day(check.FirstSeen), Day(check.LastSeen), $"{check.Count}", check.Active ? " Yes" : "  No")))
            + $"{Checks.Count} health check(s) listed\n";
    }

    internal sealed record Check(string Name, string Severity, double FirstSeen, double LastSeen, long Count, bool Active);
}
