using System.Text.Json;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Features.Metrics;

/// <summary>The value of a metric for one combination of labels.</summary>
/// <param name="Value">For a histogram, the sum.</param>
/// <param name="Counts">For a histogram, the count of each bucket and then of +Inf, not cumulative. Otherwise empty.</param>
internal sealed record MetricSeries(string[] Labels, double Value, long[] Counts)
{
    private const int MaxLabelLength = 256;

    /// <exception cref="FormatException">The update does not fit the declaration.</exception>
    public static MetricSeries Read(JsonElement update, MetricDeclaration metric)
    {
        var labels = ReadLabels(update, metric);
        var member = metric.IsHistogram ? "sum" : "value";
        if (!TryGet(update, member, out var given) || Finite(given) is not { } value)
        {
            throw new FormatException($"its '{member}' is not a finite number");
        }

        return new MetricSeries(labels, value, metric.IsHistogram ? ReadCounts(update, metric.Buckets.Length + 1) : []);
    }

    public static string[] ReadLabels(JsonElement update, MetricDeclaration metric)
    {
        var labels = List(update, "labels", "", metric.Labels.Length);
        if (labels.Count != metric.Labels.Length || !labels.TrueForAll(static label => label.ValueKind == JsonValueKind.String))
        {
            throw new FormatException($"it needs {metric.Labels.Length} label value(s), as strings");
        }

        string[] values = [.. labels.Select(static label => label.GetString()!)];
        return Array.TrueForAll(values, static value => value.Length <= MaxLabelLength)
            ? values
            : throw new FormatException($"a label value is longer than {MaxLabelLength} characters");
    }

    /// <summary>The lengths keep the values apart, and sort osd 9 before osd 10.</summary>
    public static string KeyOf(string[] labels) => string.Concat(labels.Select(static label => $"{label.Length:000}{label}"));

    public void Write(Utf8JsonWriter writer)
    {
        writer.WriteStartObject();
        writer.WriteStartArray("labels");
        Array.ForEach(Labels, writer.WriteStringValue);
        writer.WriteEndArray();
        if (Counts.Length > 0)
        {
            writer.WriteStartArray("counts");
            Array.ForEach(Counts, writer.WriteNumberValue);
            writer.WriteEndArray();
        }

        writer.WriteNumber(Counts.Length > 0 ? "sum" : "value", Value);
        writer.WriteEndObject();
    }

    private static long[] ReadCounts(JsonElement update, int length)
    {
        const double MaxCount = 1L << 53;
        var counts = List(update, "counts", "", length).ConvertAll(static count => Finite(count) ?? -1);
        return counts.Count == length && counts.TrueForAll(static count => count is >= 0 and <= MaxCount && double.IsInteger(count))
            ? [.. counts.Select(static count => (long)count)]
            : throw new FormatException($"its 'counts' are not {length} whole numbers");
    }
}
