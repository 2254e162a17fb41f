using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class TypeScriptProjectTests : IDisposable
{
    private readonly PluginFolder _folder = new();

    private ulong Stamp => FolderStamp.Of(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("""{"entry": "dist/index.js"}""", """{"scripts": {"build": "tsc"}}""", true)]
    [InlineData("{}", "\uFEFF{\"scripts\": {\"build\": \"tsc\"},\r\n\"main\": \"dist/index.js\"}", true)]
    [InlineData("{}", """{"scripts": {"build": "tsc"}, "exports": {".": {"import": "./dist/index.js"}}}""", true)]
    [InlineData("""{"entry": "index.ts", /* no build */}""", """{"scripts": {"build": "tsc"}, "main": "dist/index.js"}""", false)]
    [InlineData("{}", """{"scripts": {"build": "tsc"}}""", false)]
    [InlineData("""{"entry": "dist/index.js"}""", """{"scripts": {"test": "node --test"}}""", false)]
    [InlineData("""{"entry": "dist/index.js"}""", """{"scripts": {"build": "a"}, "scripts": 1}""", false)]
    [InlineData("""{"entry": "dist/index.js"}""", "{", false)]
    public void A_saved_source_reloads_a_plugin_unless_its_build_script_compiles_it(string manifest, string package, bool isCompiled)
    {
        _folder.Write("plugin.json", manifest);
        _folder.Write("package.json", package);
        _folder.Write("index.ts", "");
        var before = Stamp;

        _folder.Write("index.ts", "export {};");

        Assert.Equal(isCompiled, TypeScriptProject.IsCompiled(_folder.Path));
        Assert.Equal(isCompiled, Stamp == before);
    }

    [Fact]
    public void The_output_of_a_build_reloads_the_plugin_and_starts_no_further_build()
    {
        _folder.Write("package.json", """{"scripts": {"build": "tsc"}, "main": "dist/index.js"}""");
        _folder.Write("src/index.ts", "");
        var (plugin, sources) = (Stamp, TypeScriptProject.StampOfSources(_folder.Path));

        _folder.Write("dist/index.js", "");
        _folder.Write("dist/index.d.ts", "");

        Assert.NotEqual(plugin, Stamp);
        Assert.Equal(sources, TypeScriptProject.StampOfSources(_folder.Path));
    }
}
