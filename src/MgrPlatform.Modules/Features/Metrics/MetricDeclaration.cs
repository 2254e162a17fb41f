using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Declarations;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Features.Metrics;

/// <summary>A metric as its module declares it.</summary>
/// <param name="Type"><c>counter</c>, <c>gauge</c> or <c>histogram</c>.</param>
/// <param name="Buckets">The upper bounds of a histogram's buckets, without +Inf.</param>
internal sealed partial record MetricDeclaration(
    string Name, string Type, string Help, string? Unit, ImmutableArray<string> Labels, ImmutableArray<double> Buckets) : IDeclaredItem
{
    private const int MaxMetrics = 500;
    private const int MaxLabels = 16;
    private const int MaxBuckets = 64;
    private const int MaxHelpLength = 1000;
    private const string NameRule = "use up to 100 letters, digits and underscores, and do not begin with a digit or with '__'";

    public static DeclarationSection Section { get; } = new("metrics", static input => ReadAll(input.Json));

    public string Description => Help;

    public string Summary => Labels.IsEmpty ? $"{Name} ({Type})" : $"{Name} ({Type}, by {string.Join(", ", Labels)})";

    public bool IsHistogram => Type == "histogram";

    /// <summary>The lines that Prometheus gets for one series. A histogram adds +Inf, its sum and its count to its buckets.</summary>
    public int SeriesCost => IsHistogram ? Buckets.Length + 3 : 1;

    private string[] ExportedNames => IsHistogram ? [Name, $"{Name}_bucket", $"{Name}_sum", $"{Name}_count"] : [Name];

    /// <exception cref="FormatException">The message names the member that is wrong.</exception>
    private static ImmutableArray<MetricDeclaration> ReadAll(JsonElement declarations)
    {
        var metrics = Objects(declarations, "metrics", MaxMetrics).Select(Read).ToImmutableArray();
        RefuseDuplicates(metrics.SelectMany(static metric => metric.ExportedNames), "metric");
        return metrics;
    }

    private static MetricDeclaration Read(JsonElement metric, int index)
    {
        var name = Text(metric, "name", $"metrics[{index}].");
        if (!NamePattern().IsMatch(name))
        {
            throw new FormatException($"'metrics[{index}].name' is '{name}'; {NameRule}");
        }

        var where = $"metrics[{index}] ('{name}').";
        var type = Choice(metric, "type", where, ["counter", "gauge", "histogram"]);
        var labels = Texts(metric, "labels", where, MaxLabels);
        if (labels.FirstOrDefault(static label => !NamePattern().IsMatch(label)) is { } wrong)
        {
            throw new FormatException($"'{where}labels' has '{wrong}'; {NameRule}");
        }

        if (type == "histogram" && labels.Contains("le"))
        {
            throw new FormatException($"'{where}labels' has 'le', which Prometheus reserves for a histogram's buckets");
        }

        RefuseDuplicates(labels, $"metric '{name}': the label");
        var help = Text(metric, "help", where, "");
        var unit = TryGet(metric, "unit", out _) ? Choice(metric, "unit", where, ["bytes", "seconds", "ratio"]) : null;
        return new MetricDeclaration(
            name, type, ModuleText.Cut(help, MaxHelpLength), unit, labels, type == "histogram" ? ReadBuckets(metric, where) : []);
    }

    private static ImmutableArray<double> ReadBuckets(JsonElement metric, string where)
    {
        var bounds = List(metric, "buckets", where, MaxBuckets).Select(static bound => Finite(bound) ?? double.NaN).ToImmutableArray();
        var isIncreasing = bounds.Prepend(double.NegativeInfinity).Zip(bounds).All(static pair => pair.First < pair.Second);
        return isIncreasing && !bounds.IsEmpty
            ? bounds
            : throw new FormatException($"'{where}buckets' must be 1 to {MaxBuckets} finite numbers in increasing order");
    }

    [GeneratedRegex(@"^(?!__)[A-Za-z_][A-Za-z0-9_]{0,99}\z")]
    private static partial Regex NamePattern();
}
