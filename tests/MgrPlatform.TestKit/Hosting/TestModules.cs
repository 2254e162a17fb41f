using System.Text.Json.Nodes;

namespace MgrPlatform.TestKit.Hosting;

/// <summary>The modules of tests/assets/modules.</summary>
public static class TestModules
{
    public static void Copy(string name, string plugins)
    {
        var source = Path.Combine(AppContext.BaseDirectory, "modules", name);
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(plugins, name, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }

    /// <summary>Gives a module that was copied another isolation, and JavaScript the engine Jint.</summary>
    public static void Place(string name, string plugins, string isolation, Action<JsonNode>? change = null)
    {
        var manifest = JsonNode.Parse(File.ReadAllText(Path.Combine(plugins, name, "plugin.json")))!;
        manifest["isolation"] = isolation;
        if ((string?)manifest["language"] == "javascript")
        {
            manifest["engine"] = "jint";
        }

        change?.Invoke(manifest);
        TestModuleHost.WriteFile(plugins, name, "plugin.json", manifest.ToJsonString());
    }
}
