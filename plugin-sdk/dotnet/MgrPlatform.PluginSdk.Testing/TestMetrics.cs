using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The series that the module has sent.</summary>
internal sealed class TestMetrics
{
    private readonly ConcurrentDictionary<string, JsonNode> _series = new(StringComparer.Ordinal);
    private JsonArray _declarations = [];

    /// <exception cref="ModuleCallException">The manager would refuse a declaration.</exception>
    public void Declare(JsonNode declarations)
    {
        _declarations = declarations.AsArray();
        foreach (var metric in _declarations)
        {
            var labels = metric!["labels"]!.AsArray().Select(static label => (string)label!).ToList();
            var isReserved = labels.Exists(
                label => label.StartsWith("__", StringComparison.Ordinal) || (label == "le" && metric["buckets"] is not null));
            if (isReserved || labels.Distinct().Count() < labels.Count || !labels.Append((string)metric["name"]!).All(IsName))
            {
                throw new ModuleCallException(
                    -ErrorCode.Invalid,
                    $"metric '{metric["name"]}': its name and labels must consist of letters, digits and '_', "
                        + "and a label must not be repeated or reserved by Prometheus");
            }
        }
    }

    public void Apply(JsonObject changes)
    {
        foreach (var series in changes["removed"]?.AsArray() ?? [])
        {
            _series.TryRemove(Key((string)series!["name"]!, series["labels"]!), out _);
        }

        foreach (var series in changes["series"]?.AsArray() ?? [])
        {
            _series[Key((string)series!["name"]!, series["labels"]!)] = series;
        }
    }

    /// <summary>A misspelled name throws, so that an assertion that a series is absent cannot pass by mistake.</summary>
    public JsonNode? Find(string name, string[] labels, bool isHistogram)
    {
        var metric = _declarations.FirstOrDefault(metric => (string?)metric!["name"] == name)
            ?? throw new ArgumentException($"the module declares no metric '{name}'", nameof(name));
        if (metric["buckets"] is not null != isHistogram)
        {
            var method = isHistogram ? "Metric" : "Histogram";
            throw new ArgumentException($"'{name}' is a {metric["type"]}; read it with {method}", nameof(name));
        }

        return metric["labels"]!.AsArray().Count == labels.Length
            ? _series.GetValueOrDefault(Key(name, ProtocolJson.From(labels)!))
            : throw new ArgumentException($"the metric '{name}' has the labels {metric["labels"]!.ToJsonString()}", nameof(labels));
    }

    private static bool IsName(string name) => Regex.IsMatch(name, @"^[A-Za-z_][A-Za-z0-9_]{0,99}\z");

    private static string Key(string name, JsonNode labels) => name + labels.ToJsonString();
}
