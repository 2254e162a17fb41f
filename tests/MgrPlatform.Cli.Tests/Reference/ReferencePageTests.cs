using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Reference;

public sealed class ReferencePageTests
{
    private static readonly Dictionary<string, Func<string>> Pages = new()
    {
        ["mgrp.md"] = SubcommandPage.Render,
        ["cluster-commands.md"] = ClusterCommandPage.Render,
        ["health-checks.md"] = HealthCheckPage.Render,
        ["manifest.md"] = ManifestPage.Render,
        ["options.md"] = OptionPage.Render,
    };

    public static TheoryData<string> Names => [.. Pages.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_generated_page_is_up_to_date(string name)
    {
        var path = RepositoryFolder.File($"docs/reference/{name}");
        var generated = Pages[name]();
        if (Environment.GetEnvironmentVariable("MGRP_WRITE_REFERENCE") == "1")
        {
            File.WriteAllText(path, generated);
        }

        Assert.True(File.ReadAllText(path) == generated, $"docs/reference/{name} is stale; run docs/reference/generate.sh");
    }
}
