using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Architecture.Tests;

/// <summary>
/// A module without a level runs the oldest rules, which no new module gets. So the tests' modules have the newest level, unless a test
/// names another one or states that it has none.
/// </summary>
public sealed partial class LevelTests
{
    /// <summary>How many lines a manifest's level may be away from its language.</summary>
    private const int Reach = 3;

    private static readonly string Newest = JsonNode.Parse(Repository.Read("plugin-sdk/protocol/levels.json"))!.AsObject().Last().Key;

    [Fact]
    public void Every_manifest_file_of_the_tests_has_the_newest_level() => Assert.Empty(
        TestFiles("plugin.json").Where(static path => (string?)JsonNode.Parse(Repository.Read(path))!["level"] != Newest));

    [Fact]
    public void Every_manifest_in_a_script_names_its_level() =>
        AssertNone(((string[])["*.sh", "*.py", "*.js", "*.mjs"]).SelectMany(TestFiles).SelectMany(ManifestsWithoutLevel));

    [Fact]
    public void Every_manifest_that_a_test_writes_names_its_level_or_gets_it_from_TestManifest() =>
        AssertNone(TestFiles("*.cs").Where(static path => BypassesTestManifest(Repository.Read(path))).SelectMany(ManifestsWithoutLevel));

    [Fact]
    public void Every_transcript_initializes_its_runner_with_the_rules_of_a_level() => Assert.Empty(
        from path in Repository.Files("plugin-sdk/protocol/transcripts", "*.jsonl")
        from line in Repository.Read(path).Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let message = JsonNode.Parse(line)!["message"]
        where message?["method"]?.ToString() == "initialize" && (message["params"]?["rules"] as JsonObject)?["$rules"] is null
        select path);

    private static void AssertNone(IEnumerable<string> manifests)
    {
        var places = string.Join('\n', manifests);
        Assert.True(places == "", $"Give these manifests level {Newest}, or explain in a comment why they have \"no level\":\n{places}");
    }

    /// <summary>The stored releases keep the manifests that they had.</summary>
    private static IEnumerable<string> TestFiles(string pattern) =>
        Repository.Files("tests", pattern).Concat(Repository.Files("console/test", pattern))
            .Where(static path => !path.StartsWith("tests/assets/releases/", StringComparison.Ordinal));

    private static bool BypassesTestManifest(string code) =>
        DirectWrite().Matches(code).Any(static write => !write.Value.Contains("TestManifest.", StringComparison.Ordinal))
        || (code.Contains("plugin.json\"", StringComparison.Ordinal) && !Helper().IsMatch(code));

    private static IEnumerable<string> ManifestsWithoutLevel(string path)
    {
        var lines = Repository.Read(path).Split('\n');
        return
            from index in Enumerable.Range(0, lines.Length)
            where LanguageField().IsMatch(lines[index])
            where !lines[Math.Max(index - Reach, 0)..Math.Min(index + Reach + 1, lines.Length)].Any(LevelField().IsMatch)
            select $"{path}:{index + 1}";
    }

    [GeneratedRegex("""["']language\\?["'](:|\] =(?!=)) ?|\blanguage: ['"]""")]
    private static partial Regex LanguageField();

    [GeneratedRegex("""["']level\\?["'](:|\] =)|\blevel: ['"]|no level|NoLevel""")]
    private static partial Regex LevelField();

    [GeneratedRegex(@"File\.WriteAll\w+\([^;]*(plugin\.json|PluginManifest\.FileName)[^;]*;")]
    private static partial Regex DirectWrite();

    /// <summary>These add the level to a manifest that they write.</summary>
    [GeneratedRegex(@"\bTestManifest\.|\.WriteFile\(|\bPluginFolder\b")]
    private static partial Regex Helper();
}
