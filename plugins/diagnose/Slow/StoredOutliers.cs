using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>
/// The part of the history that survives a reload or a failover. It has only the OSDs with a verdict, so a healthy cluster causes no
/// writes, and one key is enough at any cluster size.
/// </summary>
internal static class StoredOutliers
{
    public const string Key = "slow/outliers";

    /// <summary>They fit into the 64 KiB that the monitors allow for a value.</summary>
    public const int MaxCount = 250;

    private const int Format = 1;
    private const int Decimals = 4;

    /// <param name="outliers">The most important first.</param>
    public static string Write(IEnumerable<LastingOutlier> outliers) =>
        new JsonObject { ["format"] = Format, ["outliers"] = new JsonArray([.. outliers.Take(MaxCount).Select(Write)]) }.ToJsonString();

    /// <exception cref="FormatException">The text is damaged or has another format.</exception>
    public static List<LastingOutlier> Read(string text)
    {
        try
        {
            var json = JsonElement.Parse(text);
            var format = json.GetProperty("format").GetInt32();
            return format == Format
                ? [.. json.GetProperty("outliers").EnumerateArray().Select(Read)]
                : throw new FormatException($"it has format {format}, and this version reads only format {Format}");
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException(error.Message, error);
        }
    }

    private static JsonNode Write(LastingOutlier outlier) => new JsonObject
    {
        ["osd"] = outlier.History.Osd,
        ["signal"] = outlier.Signal.Key,
        ["severe"] = outlier.IsSevere,
        ["since"] = outlier.History.Since.ToUnixTimeSeconds(),
        ["measured"] = outlier.History.LastMeasured.ToUnixTimeSeconds(),
        ["recent"] = outlier.History.Recent,
        ["average"] = Math.Round(outlier.History.Average, Decimals),
        ["samples"] = outlier.History.Samples,
        ["latency"] = Math.Round(outlier.History.Latency, Decimals),
        ["typical"] = Math.Round(outlier.History.Typical, Decimals),
    };

    private static LastingOutlier Read(JsonElement json)
    {
        var key = json.GetProperty("signal").GetString();
        var history = new OsdHistory(json.GetProperty("osd").GetInt32())
        {
            Verdict = json.GetProperty("severe").GetBoolean() ? Verdict.Severe : Verdict.Mild,
            Since = DateTimeOffset.FromUnixTimeSeconds(json.GetProperty("since").GetInt64()),
            LastMeasured = DateTimeOffset.FromUnixTimeSeconds(json.GetProperty("measured").GetInt64()),
            Recent = json.GetProperty("recent").GetUInt16(),
            Average = ReadFinite(json, "average"),
            Samples = Math.Clamp(json.GetProperty("samples").GetInt32(), 0, OutlierHistory.MaxSamples),
            Latency = ReadFinite(json, "latency"),
            Typical = ReadFinite(json, "typical"),
        };
        var signal = Signal.All.FirstOrDefault(signal => signal.Key == key) ?? throw new FormatException($"there is no signal '{key}'");
        return new LastingOutlier(signal, history);
    }

    private static double ReadFinite(JsonElement json, string name) =>
        json.GetProperty(name).GetDouble() is var number && double.IsFinite(number)
            ? number
            : throw new FormatException($"'{name}' is out of range");
}
