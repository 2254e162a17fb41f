using System.Text;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Tests.Packages;

public sealed class VersionChoiceTests
{
    [Theory]
    [InlineData("v1.0.0 v1.1.0 v1.2.0")]
    [InlineData("0.9.0 v1.0.0 V1.0.1 release-1.1")]
    [InlineData("0.1.0 0.9.0 0.10.0 1.0.0")]
    [InlineData("0.9.0-dev.99 0.10.0-dev.9 0.10.0-dev.10 0.10.0")]
    [InlineData("1 1.0.1 1.9 1.10 1.10.0.0.1 20000000000000000000000")]
    [InlineData("1.0~rc1 1.0~rc2 1.0~rc10 1.0")]
    [InlineData("1.0.dev3 1.0a1 1.0b2 1.0rc1 1.0 1.0.post1 1.0.post2 1.0.1")]
    [InlineData("1.0.0-1 1.0.0-alpha 1.0.0-alpha.1 1.0.0-alpha.beta 1.0.0-beta.2 1.0.0-beta.11 1.0.0-rc.1 1.0.0")]
    [InlineData("1.0.0 1.0.0+2 1.0.0+10 1.0.1")]
    [InlineData("2025-12-31 2026-01-05 2026.02.01 2026_10_01")]
    [InlineData("nightly 0.0.1")]
    [InlineData("2.0.0-rc.1 1.0.0")] // A pre-release is chosen only when there is no release.
    public void The_newest_release_is_chosen_however_versions_are_spelled(string ascending)
    {
        var versions = ascending.Split(' ');
        for (var count = 1; count <= versions.Length; count++)
        {
            Assert.Equal(versions[count - 1], IndexOf(versions.Take(count)).Find("hello", null)?.Version);
            Assert.Equal(versions[count - 1], IndexOf(versions.Take(count).Reverse()).Find("hello", null)?.Version);
        }
    }

    [Theory]
    [InlineData("1.0", "1.0")]
    [InlineData("1.0.0", "1.0.0")]
    [InlineData("1.2.0", "v1.2.0")]
    [InlineData("nightly", "nightly")]
    [InlineData("weekly", null)]
    [InlineData("1", "1.0")]
    [InlineData("1.2.0-rc.1", null)]
    public void A_named_version_is_found_by_its_spelling_first(string named, string? found) =>
        Assert.Equal(found, IndexOf(["1.0", "1.0.0", "v1.2.0", "nightly"]).Find("hello", named)?.Version);

    [Fact]
    public async Task An_older_version_is_installed_only_when_it_is_named_and_a_package_must_match_its_index_entry()
    {
        await using var host = await PackageHost.StartAsync();
        host.Package("v1.0~rc1");
        host.Package("2.0.0");
        var index = Encoding.UTF8.GetString(PackageIndex.Of(host.Test.Folder).ToJson().Span);
        var path = Path.Combine(host.Test.Folder, PackageIndex.FileName);
        await File.WriteAllTextAsync(path, index, TestContext.Current.CancellationToken);
        await host.AskAsync($"module index set {path}");
        await host.AskAsync("module install", host.Package("3.0.0"));

        await host.RefusesAsync("module upgrade hello", null, "'ceph module upgrade hello@2.0.0'");
        await host.RefusesAsync("module upgrade hello@9.0.0", host.Package("4.0.0"), "has version 4.0.0, not 9.0.0");
        var wrong = index.Replace("\"2.0.0\"", "\"9.0.0\"", StringComparison.Ordinal);
        await File.WriteAllTextAsync(path, wrong, TestContext.Current.CancellationToken);
        await host.RefusesAsync("module upgrade hello", null, "has version 2.0.0, not 9.0.0");
        await host.RefusesAsync("module upgrade hello@9.0.0", null, "has version 2.0.0, not 9.0.0");
        Assert.Equal("3.0.0", await host.AskAsync("hello"));

        await host.AskAsync("module upgrade hello@v1.0~rc1");
        Assert.Equal("v1.0~rc1", await host.AskAsync("hello"));
    }

    private static PackageIndex IndexOf(IEnumerable<string> versions) =>
        new(1, [.. versions.Select(static version => new IndexEntry("hello", version, "", "python", "hello.mgrp", ""))]);
}
