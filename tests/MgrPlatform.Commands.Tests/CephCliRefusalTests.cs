using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Commands.Tests;

/// <summary>Invalid commands are rejected with the messages of Ceph's CLI.</summary>
public sealed class CephCliRefusalTests
{
    /// <summary>Errors that mgrp words exactly as Ceph's CLI does. For the others the command matches, but the message differs.</summary>
    private static readonly string[] SameWords =
    [
        "no valid command found", "missing required parameter", "saw 0 of", "unused arguments", "Unexpected argument", " not in ",
        "doesn't represent",
    ];

    [Fact]
    [Trait("matrix", "full")]
    public async Task Invalid_monitor_commands_get_the_same_errors_as_in_the_ceph_CLI()
    {
        CephCli.Require();
        using var descriptions = JsonDocument.Parse(await File.ReadAllBytesAsync(PathOf("mon"), TestContext.Current.CancellationToken));
        var some = descriptions.RootElement.EnumerateObject().Where((_, index) => index % 6 == 0)
            .ToDictionary(command => command.Name, command => command.Value);
        var table = CommandDescriptions.FromJson(JsonSerializer.SerializeToElement(some)).Table;
        var random = new WordCases(seed: 18);
        var refused = table.Entries.SelectMany(random.For).Where(words =>
            words.All(word => word.Length > 0 && !word.Contains('\'', StringComparison.Ordinal)))
            .Where(words => !ArgumentBinder.Bind(table, words).IsBound).ToArray();

        var reply = await CephCli.BindAsync(JsonNode.Parse(JsonSerializer.Serialize(some))!.AsObject(), refused);

        var compared = 0;
        List<string> differences = [];
        foreach (var (index, words) in refused.Index())
        {
            var theirs = reply["answers"]![index]!;
            var said = theirs["said"]!.ToString();
            if (theirs["crash"] is not null
                || theirs["map"] is not null
                || !SameWords.Any(reason => said.Split('\n')[0].Contains(reason, StringComparison.Ordinal)))
            {
                continue;
            }

            compared++;
            var ours = CephCliRefusal.Describe(table, words);
            if (ours != said)
            {
                differences.Add($"{string.Join(' ', words)}\n  official: {said}  ours:     {ours}");
            }
        }

        Assert.True(compared > 40, $"only {compared} of {refused.Length} can be compared");
        Assert.True(differences.Count == 0, $"{differences.Count} of {compared} differ:\n{string.Join('\n', differences.Take(10))}");
    }

    private static string PathOf(string daemon, [CallerFilePath] string here = "") =>
        Path.Combine(Path.GetDirectoryName(here)!, $"../assets/ceph-16.2.15/{daemon}-command-descriptions.json");
}
