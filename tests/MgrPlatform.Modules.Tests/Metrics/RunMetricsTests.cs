using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Metrics;
using MgrPlatform.Modules.Tests.Services;

namespace MgrPlatform.Modules.Tests.Metrics;

public sealed class RunMetricsTests
{
    private const string Declared = """
        {"name": "flaps", "type": "counter", "labels": ["osd"]}, {"name": "wait", "type": "histogram", "buckets": [0.1, 1]}
        """;

    private readonly List<string> _warnings = [];
    private readonly RunMetrics _metrics;

    public RunMetricsTests() => _metrics = new RunMetrics(limit: 7, _warnings.Add);

    [Fact]
    public void Updates_from_before_the_declarations_count_and_later_values_replace_them()
    {
        Update("series", Flaps("10", 1), Flaps("9", 2));
        Declare(Declared);
        Update("series", Flaps("10", 5), """{"name": "wait", "counts": [0, 2, 1], "sum": 3.5}""");

        Assert.Equal("""[{"labels":["9"],"value":2},{"labels":["10"],"value":5}]""", Series(0));
        Assert.Equal("""[{"labels":[],"counts":[0,2,1],"sum":3.5}]""", Series(1));
        Assert.Empty(_warnings);
    }

    [Fact]
    public void New_series_over_the_limit_are_dropped_until_one_is_removed()
    {
        Declare(Declared);
        Update("series", """{"name": "wait", "counts": [0, 0, 0], "sum": 0}""", Flaps("1", 1), Flaps("2", 1), Flaps("3", 1), Flaps("4", 1));
        Update("series", Flaps("1", 2));
        Assert.Equal("""[{"labels":["1"],"value":2},{"labels":["2"],"value":1}]""", Series(0));
        Assert.Contains("limits.metric_series", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.True(_metrics.IsOverLimit);

        Update("removed", Flaps("1", 0));
        Update("series", Flaps("4", 1));
        Assert.Equal("""[{"labels":["2"],"value":1},{"labels":["4"],"value":1}]""", Series(0));
        Assert.False(_metrics.IsOverLimit);
    }

    [Theory]
    [InlineData("7")]
    [InlineData("""{"name": "other", "value": 1}""")]
    [InlineData("""{"name": "flaps", "value": 1}""")]
    [InlineData("""{"name": "flaps", "labels": [1], "value": 1}""")]
    [InlineData("""{"name": "flaps", "labels": ["1"], "value": -1}""")]
    [InlineData("""{"name": "flaps", "labels": ["1"], "value": 1e999}""")]
    [InlineData("""{"name": "wait", "counts": [1, 2], "sum": 1}""")]
    [InlineData("""{"name": "wait", "counts": [1, 2, 0.5], "sum": 1}""")]
    public void An_invalid_update_is_logged_once_and_does_not_affect_other_updates(string update)
    {
        Declare(Declared);

        Update("series", update, update, Flaps("2", 1));

        Assert.Equal(("""[{"labels":["2"],"value":1}]""", "[]"), (Series(0), Series(1)));
        Assert.Single(_warnings);
    }

    [Theory]
    [InlineData("""{"name": "a-b", "type": "gauge"}""", "'metrics[0].name' is 'a-b'")]
    [InlineData("""{"name": "a", "type": "summary"}""", "use counter, gauge, histogram")]
    [InlineData("""{"name": "a", "type": "gauge", "labels": ["x", "x"]}""", "label 'x' is declared twice")]
    [InlineData("""{"name": "a", "type": "histogram", "buckets": [1], "labels": ["le"]}""", "reserves")]
    [InlineData("""{"name": "a", "type": "histogram", "buckets": [1, 1]}""", "increasing order")]
    [InlineData("""{"name": "a", "type": "histogram", "buckets": [1]}, {"name": "a_sum", "type": "gauge"}""", "'a_sum' is declared twice")]
    public void A_bad_declaration_fails_the_load(string metrics, string problem) =>
        Assert.Contains(problem, Assert.Throws<FormatException>(() => Declare(metrics)).Message, StringComparison.Ordinal);

    private static string Flaps(string osd, int value) => $$"""{"name": "flaps", "labels": ["{{osd}}"], "value": {{value}}}""";

    private void Declare(string metrics) =>
        _metrics.Declare([.. FakeHost.Declare(JsonElement.Parse($$"""{"metrics": [{{metrics}}]}""")).All<MetricDeclaration>()]);

    private void Update(string list, params string[] updates) =>
        _metrics.Update(JsonElement.Parse($$"""{"{{list}}": [{{string.Join(',', updates)}}]}"""));

    private string Series(int metric) =>
        JsonNode.Parse(JsonBytes.Text(writer => _metrics.Write(writer)))![metric]!["series"]!.ToJsonString();
}
