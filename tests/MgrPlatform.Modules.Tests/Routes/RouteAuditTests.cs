using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.TestKit;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Routes;

public sealed partial class RouteAuditTests
{
    private const string Root = "/api/v2/module/shop/routes";

    private readonly List<string> _lines = [];
    private readonly ManualTimeProvider _time = new();
    private readonly RouteAudit _audit;

    public RouteAuditTests() => _audit = new(entry => _lines.Add(entry.Message), _time);

    [Fact]
    public void A_path_can_neither_end_its_quotes_nor_start_a_line()
    {
        Record("ada", "/items/a' by\nroot");

        Assert.StartsWith($"rest: key 'ada' sends 'PUT {Root}/items/a%27 by", Assert.Single(_lines), StringComparison.Ordinal);
        Assert.DoesNotContain('\n', _lines[0]);
    }

    [Fact]
    public void During_a_flood_the_other_keys_keep_their_paths()
    {
        UseUpSingleLines();
        Record("once", "/items/1");
        Array.ForEach(["/items/1", "/items/1"], path => Record("same", path));
        Array.ForEach(["/items/1", "/items/2", "/items/1"], path => Record("few", path));
        Array.ForEach([.. Enumerable.Range(0, 10)], number => Record("many", $"/items/{number}"));
        _lines.Clear();

        _time.Advance(RouteAudit.CombiningTime);
        _audit.WriteDue();

        var listed = string.Join(", ", Enumerable.Range(0, 8).Select(static number => $"1 to '/items/{number}'"));
        Assert.Equal(
            [
                $"rest: key 'once' sends 'PUT {Root}/items/1'",
                $"rest: key 'same' sends 'PUT {Root}/items/1' 2 times",
                $"rest: key 'few' sends 'PUT {Root}/items/{{id}}' 3 times: 2 to '/items/1', 1 to '/items/2'",
                $"rest: key 'many' sends 'PUT {Root}/items/{{id}}' 10 times: {listed}, 2 to other paths",
            ],
            _lines.Skip(1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    [InlineData(3000)]
    public void The_log_counts_every_request_of_each_key_and_keeps_its_rate(int keys)
    {
        const int Seconds = 30;
        var random = new Random(keys);
        var sent = new long[keys];
        for (var step = 0; step < Seconds * 10; step++)
        {
            for (var request = 0; request < 500; request++)
            {
                var key = random.Next(keys);
                Record($"{key}", $"/items/{random.Next(50)}");
                sent[key]++;
            }

            _time.Advance(TimeSpan.FromSeconds(0.1));
            _audit.WriteDue();
        }

        var bytes = _lines.Sum(static line => line.Length + ClusterLogBudget.BytesPerLine);
        _audit.WriteAll();

        var logged = new long[keys];
        foreach (var line in _lines.Select(static line => Line().Match(line).Groups))
        {
            logged[Number(line["key"])] += line["count"].Success ? Number(line["count"]) : 1;
        }

        Assert.Equal(sent, logged);
        Assert.InRange(bytes, 1, ClusterLogBudget.BurstBytes + (Seconds * ClusterLogBudget.BytesPerSecond));
    }

    [Fact]
    public void A_request_that_cannot_be_recorded_is_refused()
    {
        UseUpSingleLines();
        Array.ForEach([.. Enumerable.Range(1, RouteAudit.MaxGroups - 1)], number => Record($"key{number}", "/items/1"));

        Assert.Equal(-Errno.TryAgain, Assert.Throws<ModuleCallException>(() => Record("another", "/items/1")).Errno);
        Record("key1", "/items/2");
    }

    private static int Number(Group group) => int.Parse(group.ValueSpan, provider: null);

    [GeneratedRegex(@"^rest: key '(?<key>\d+)' sends '[^']+'(?: (?<count>\d+) times)?")]
    private static partial Regex Line();

    /// <summary>The key's name is the shortest, so no other line fits into what is left.</summary>
    private void UseUpSingleLines()
    {
        for (var sent = 0; _lines.Count == sent; sent++)
        {
            Record("f", "/");
        }
    }

    private void Record(string key, string path) => _audit.Record(new("rest", $"key '{key}'", "shop", "PUT", "/items/{id}"), path);
}
