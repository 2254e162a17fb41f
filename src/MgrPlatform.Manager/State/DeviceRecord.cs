using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Manager.State;

/// <summary>A device's record in the config-key store, in ceph-mgr's format: a JSON object of strings under <c>device/ID</c>.</summary>
internal sealed record DeviceRecord(ImmutableSortedDictionary<string, string> Fields)
{
    public const string KeyPrefix = "device/";

    private const string Min = "life_expectancy_min";
    private const string Max = "life_expectancy_max";
    private const string Stamp = "life_expectancy_stamp";

    private static readonly string[] TimeFormats = ["yyyy-M-d", "yyyy-M-dTH:m:s.FFFFFFFK", "yyyy-M-d H:m:s.FFFFFFFK"];
    private static readonly DeviceRecord Empty = new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    /// <summary>From 0 (new) to 1 and beyond.</summary>
    public float? Wear => float.TryParse(Fields.GetValueOrDefault("wear_level"), CultureInfo.InvariantCulture, out var wear)
        && wear >= 0 && float.IsFinite(wear) ? wear : null;

    /// <summary>A record that cannot be parsed is treated as empty.</summary>
    public static DeviceRecord Of(string device, IReadOnlyDictionary<string, string> records)
    {
        if (!records.TryGetValue(KeyPrefix + device, out var stored))
        {
            return Empty;
        }

        try
        {
            var fields = JsonElement.Parse(stored).EnumerateObject()
                .Select(static field => KeyValuePair.Create(field.Name, field.Value.GetString() ?? ""));
            return new DeviceRecord(Empty.Fields.SetItems(fields));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return Empty;
        }
    }

    /// <summary>A date, a date and time, or fractional seconds since 1970. The default time zone is UTC.</summary>
    public static UTime? ParseTime(string text) =>
        DateTimeOffset.TryParseExact(text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? UTime.From(time)
        : text.Contains('.', StringComparison.Ordinal)
            && decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            && seconds < uint.MaxValue ? UTime.FromNanoseconds((long)(seconds * 1_000_000_000))
        : null;

    public DeviceRecord Expecting(UTime from, UTime to, UTime now) =>
        new(Fields.SetItem(Min, $"{from}").SetItem(Max, to.IsZero ? "" : $"{to}").SetItem(Stamp, $"{now}"));

    public DeviceRecord WithoutExpectancy() => new(Fields.RemoveRange([Min, Max, Stamp]));

    /// <summary>The monitor command that stores this record, or removes it if it is empty.</summary>
    public string StoreCommand(string device) => Fields.IsEmpty
        ? new JsonObject { ["prefix"] = "config-key rm", ["key"] = KeyPrefix + device }.ToJsonString()
        : new JsonObject { ["prefix"] = "config-key set", ["key"] = KeyPrefix + device, ["val"] = Stored() }.ToJsonString();

    /// <summary><c>2w to 6w</c>, <c>&gt;6w</c>, <c>now</c>, or empty.</summary>
    public string Expectancy(UTime now)
    {
        string Left(string field) => Ages.Short(Math.Max(0, Time(field).ToNanoseconds() - now.ToNanoseconds()));
        return Time(Min).IsZero ? ""
            : Time(Min) <= now ? "now"
            : Time(Max).IsZero ? $">{Left(Min)}"
            : string.Join(" to ", new[] { Left(Min), Left(Max) }.Distinct());
    }

    /// <summary>Its lines of <c>device info</c>.</summary>
    public string Describe() => (Time(Min).IsZero ? "" : $"life_expectancy {Time(Min)} to {Time(Max)} (as of {Time(Stamp)})\n")
        + (Wear is { } wear ? string.Create(CultureInfo.InvariantCulture, $"wear_level {wear:G6}\n") : "");

    public void Write(Utf8JsonWriter json)
    {
        foreach (var field in Time(Min).IsZero ? [] : (string[])[Min, Max, Stamp])
        {
            json.WriteString(field, Time(field).ToString());
        }

        if (Wear is { } wear)
        {
            json.WriteNumber("wear_level", (double)wear);
        }
    }

    private string Stored() =>
        new JsonObject(Fields.Select(static field => KeyValuePair.Create<string, JsonNode?>(field.Key, field.Value))).ToJsonString();

    private UTime Time(string field) => ParseTime(Fields.GetValueOrDefault(field) ?? "") ?? UTime.Zero;
}
