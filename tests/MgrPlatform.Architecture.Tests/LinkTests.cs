using System.Text.RegularExpressions;

namespace MgrPlatform.Architecture.Tests;

/// <summary>Checks the relative links in the Markdown pages.</summary>
public sealed partial class LinkTests
{
    private static IEnumerable<Link> Links =>
        ((string[])["docs", "plugin-sdk", "plugins", "src", "tests"]).SelectMany(folder => Repository.Files(folder, "*.md"))
            .Concat(["README.md", "CONTRIBUTING.md", "SECURITY.md"])
            .SelectMany(page => LinkTarget().Matches(Repository.Read(page)).Select(match => new Link(page, match.Groups[1].Value)))
            .Where(link => !link.Target.Contains("://", StringComparison.Ordinal));

    [Fact]
    public void Every_relative_link_leads_to_a_file() => AssertNone(Links.Where(link => !Path.Exists(link.FullPath)));

    [Fact]
    public void Every_anchor_leads_to_a_heading() =>
        AssertNone(Links
            .Where(link => link.Anchor is not null && Path.GetExtension(link.FullPath) == ".md" && File.Exists(link.FullPath))
            .GroupBy(link => link.FullPath)
            .SelectMany(links =>
            {
                var anchors = Anchors(File.ReadAllText(links.Key));
                return links.Where(link => !anchors.Contains(link.Anchor!));
            }));

    [Fact]
    public void Anchors_follow_the_rules_of_GitHub() =>
        Assert.Equal(
            ["46-get_store-and-net", "job", "job-1", "see-this"],
            Anchors("# 4.6 `get_store`, and .NET\n```sh\n# comment\n```\n## Job\n### `job`\n## See [this](a.md)\n"));

    // Assert.Empty would print only the first few links.
    private static void AssertNone(IEnumerable<Link> broken)
    {
        var lines = string.Join('\n', broken.Select(link => $"{link.Page}: {link.Target}"));
        Assert.True(lines.Length == 0, $"broken links:\n{lines}");
    }

    private static List<string> Anchors(string markdown)
    {
        var anchors = new List<string>();
        foreach (Match heading in Heading().Matches(CodeBlock().Replace(markdown, "")))
        {
            var title = LinkTarget().Replace(heading.Groups[1].Value, "").Trim();
            var slug = Punctuation().Replace(title, "").Replace(' ', '-').ToLowerInvariant();
            var anchor = slug;
            for (var repeat = 1; anchors.Contains(anchor); repeat++)
            {
                anchor = $"{slug}-{repeat}";
            }

            anchors.Add(anchor);
        }

        return anchors;
    }

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex LinkTarget();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex("^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    private sealed record Link(string Page, string Target)
    {
        public string? Anchor => Target.Split('#').ElementAtOrDefault(1);

        public string FullPath => Target.StartsWith('#')
            ? Path.Combine(Repository.Root, Page)
            : Path.Combine(Repository.Root, Path.GetDirectoryName(Page)!, Target.Split('#')[0]);
    }
}
