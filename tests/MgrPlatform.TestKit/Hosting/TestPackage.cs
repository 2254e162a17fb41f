using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.TestKit.Hosting;

/// <summary>Packages of a Python module <c>hello</c>, whose command of that name answers with its version.</summary>
public static class TestPackage
{
    /// <param name="ballast">Bytes that do not compress.</param>
    /// <param name="more">Lines at the end of its class.</param>
    /// <param name="fields">More fields of its manifest, as JSON without braces. Without a sandbox, the package is unconfined.</param>
    /// <param name="file">The name of the file with the ballast.</param>
    /// <returns>The package's path in <paramref name="folder"/>.</returns>
    public static string Make(string folder, string version, int ballast = 0, string more = "", string fields = "", string file = "ballast")
    {
        var source = Directory.CreateTempSubdirectory("mgrp-source-");
        WriteFolder(source.FullName, version, more, fields);
        var plugin = PluginCatalog.Read(Path.Combine(source.FullName, "hello"));
        var noise = new byte[ballast];
        new Random(1).NextBytes(noise);
        File.WriteAllBytes(Path.Combine(plugin.Folder, file), noise);
        var path = PackageWriter.Write(plugin, Directory.GetFiles(plugin.Folder).ToDictionary(own => Path.GetFileName(own)), folder);
        source.Delete(recursive: true);
        return path;
    }

    public static void WriteFolder(string plugins, string version, string more = "", string fields = "")
    {
        TestModuleHost.WriteFile(plugins, "hello", "plugin.json", $$"""
            {"name": "hello", "version": "{{version}}", "description": "Greets", "language": "python"{{(fields is "" ? "" : ", ")}}{{fields}} }
            """);
        TestModuleHost.WriteFile(plugins, "hello", "module.py", $"""
            from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule
            class Module(MgrModule):
                @CLIReadCommand('hello')
                def hello(self) -> HandleCommandResult:
                    return HandleCommandResult(stdout='{version}')
                {more}
            """);
    }
}
