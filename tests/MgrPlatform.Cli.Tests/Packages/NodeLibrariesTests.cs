using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Packages;

/// <summary>The trees that each installer leaves. Each library exports its name, its version and what its dependencies export.</summary>
public sealed class NodeLibrariesTests : IDisposable
{
    private readonly PluginFolder _plugin = new("javascript");

    [Fact]
    public async Task A_pnpm_tree_loads_without_its_links_and_keeps_both_versions_of_a_library()
    {
        Require.Runtime("node");
        _plugin.Write("package.json", """{"dependencies": {"a": "1", "@s/b": "1"}, "devDependencies": {"tsc": "1"}}""");
        foreach (var (name, version, needs) in ((string, int, string[])[])[
            ("a", 1, ["c"]), ("@s/b", 1, ["c"]), ("c", 1, ["d"]), ("c", 2, ["d"]), ("d", 1, []), ("tsc", 1, ["d"])])
        {
            Library($"node_modules/.pnpm/{name.Replace('/', '+')}@{version}/node_modules", name, version, needs);
        }

        _plugin.Link("node_modules/a", ".pnpm/a@1/node_modules/a");
        _plugin.Link("node_modules/tsc", ".pnpm/tsc@1/node_modules/tsc");
        _plugin.Link("node_modules/@s/b", "../.pnpm/@s+b@1/node_modules/@s/b");
        _plugin.Link("node_modules/.pnpm/a@1/node_modules/c", "../../c@1/node_modules/c");
        _plugin.Link("node_modules/.pnpm/@s+b@1/node_modules/c", "../../c@2/node_modules/c");
        foreach (var user in (string[])["c@1", "c@2", "tsc@1"])
        {
            _plugin.Link($"node_modules/.pnpm/{user}/node_modules/d", "../../d@1/node_modules/d");
        }

        var (folder, files) = await _plugin.CollectAsync();

        Assert.Equal(["@s/b", "a", "a/node_modules/c", "c", "d"], Libraries(files));
        var run = await ToolRun.RunAsync(folder, "node", "-p", "require('a') + ' ' + require('@s/b')");
        Assert.Equal("a1(c1(d1())) @s/b1(c2(d1()))\n", run.Output + run.Error);
    }

    [Fact]
    public async Task A_yarn_tree_loses_its_development_libraries_and_keeps_what_was_added_by_hand()
    {
        _plugin.Write("package.json", """
            {"dependencies": {"a": "1", "mgrp": "*"}, "optionalDependencies": {"absent": "1"}, "devDependencies": {"tsc": "1"}}
            """);
        Library("node_modules", "a", 1, "both", "cycle");
        Library("node_modules", "cycle", 1, "a");
        Library("node_modules", "tsc", 1, "both", "only_tsc");
        foreach (var name in (string[])["both", "only_tsc", "by_hand", "mgrp"])
        {
            Library("node_modules", name, 1);
        }

        _plugin.Write("node_modules/.yarn-integrity");

        var (_, files) = await _plugin.CollectAsync();

        Assert.Equal(["a", "both", "by_hand", "cycle"], Libraries(files));
        Assert.DoesNotContain("node_modules/.yarn-integrity", files);
    }

    [Fact]
    public async Task A_workspace_package_includes_its_sibling_and_hoisted_dependencies()
    {
        _plugin.Write("package.json", """{"dependencies": {"common": "workspace:*"}}""");
        Library("..", "common", 1, "hoisted");
        Library("../common/node_modules", "its_linter", 1);
        Library("../node_modules", "hoisted", 1);
        Library("../node_modules", "unrelated", 1);
        _plugin.Write("../common/.env.local");
        _plugin.Link("../node_modules/common", "../common");

        var (_, files) = await _plugin.CollectAsync();

        Assert.Equal(["common", "hoisted"], Libraries(files));
        Assert.DoesNotContain("node_modules/common/.env.local", files);
    }

    [Theory]
    [InlineData("package-lock.json", "run 'npm install'")]
    [InlineData("pnpm-lock.yaml", "run 'pnpm install'")]
    [InlineData("yarn.lock", "run 'yarn install'")]
    [InlineData(".pnp.cjs", "yarn config set nodeLinker node-modules")]
    public async Task A_missing_dependency_names_the_authors_installer(string file, string advice)
    {
        _plugin.Write("package.json", "\uFEFF{\"dependencies\": {\"mgrp-absent\": \"1\"}}\r\n");
        _plugin.Write(file);

        var error = await Assert.ThrowsAsync<CommandLineException>(_plugin.CollectAsync);

        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_ignore_file_reaches_a_library_only_by_its_full_path()
    {
        _plugin.Write(".mgrpignore", "node_modules/\nsrc/\n*.json\nnode_modules/a/win32_*\n");
        foreach (var file in (string[])["src/own.js", "node_modules/a/src/a.js", "node_modules/a/win32_x64/a.node"])
        {
            _plugin.Write(file);
        }

        var (_, files) = await _plugin.CollectAsync();

        Assert.Equal(["node_modules/a/src/a.js", "plugin.json"], files);
    }

    [Fact]
    public async Task A_loop_of_links_is_named()
    {
        _plugin.Link("one", "two");
        _plugin.Link("two", "one");

        var error = await Assert.ThrowsAsync<CommandLineException>(_plugin.CollectAsync);

        Assert.Contains("is a loop of symbolic links", error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _plugin.Dispose();

    private static string[] Libraries(string[] files) =>
    [
        .. files.Where(static file => file.EndsWith("/index.js", StringComparison.Ordinal))
            .Select(static file => file["node_modules/".Length..^"/index.js".Length]),
    ];

    private void Library(string folder, string name, int version, params string[] needs)
    {
        var dependencies = string.Join(", ", needs.Select(static need => $"\"{need}\": \"*\""));
        var exports = string.Join(", ", needs.Select(static need => $"require('{need}')"));
        _plugin.Write($"{folder}/{name}/package.json", $$"""{"dependencies": { {{dependencies}} } }""");
        _plugin.Write($"{folder}/{name}/index.js", $"module.exports = '{name}{version}(' + [{exports}] + ')';");
    }
}
