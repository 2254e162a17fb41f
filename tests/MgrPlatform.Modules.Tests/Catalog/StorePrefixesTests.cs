using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Tests.Services;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class StorePrefixesTests : IAsyncDisposable
{
    private readonly FakeHost _host = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-prefixes-");

    public ValueTask DisposeAsync()
    {
        _folder.Delete(recursive: true);
        return _host.DisposeAsync();
    }

    [Fact]
    public void A_check_warns_about_an_entry_that_looks_like_a_pattern()
    {
        var plugin = _host.Add("hello", new() { Store = ["*", "seen/", "tenants/*"] }).Plugin!;
        File.WriteAllText(Path.Combine(_folder.FullName, "module.py"), "");

        var result = LoadResult.Inspect(plugin with { Folder = _folder.FullName });

        Assert.Null(result.Problem);
        Assert.Empty(result.Errors);
        Assert.EndsWith("replace it with \"tenants/\"", Assert.Single(result.Notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tenants/*", "\"tenants/*\" is a prefix and not a pattern, so its * matches only itself; replace it with \"tenants/\"")]
    [InlineData("*/acme", "replace it with \"*\"")]
    [InlineData("other/*", "add \"store\": [\"tenants/\"]")]
    public async Task A_denial_names_the_prefix_that_allows_the_key(string entry, string advice)
    {
        var agent = _host.Add("hello", new() { Store = [entry] });

        var error = await Assert.ThrowsAsync<ModuleCallException>(
            () => _host.CallAsync(agent, "set_store", """{"key": "tenants/acme", "value": "1"}"""));

        Assert.Equal(-Errno.AccessDenied, error.Errno);
        Assert.Contains("may not write the key 'tenants/acme'", error.Message, StringComparison.Ordinal);
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }
}
