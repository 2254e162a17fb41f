using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary>A C# module whose reply shows each kind of build input, and the edits that an author can make to them.</summary>
internal sealed class EditedProject(string plugins)
{
    public static readonly string[] Directories = ["plugins/probe", "library", "shared", "eng"];

    private const string Report = """
        using System.Reflection;
        using System.Resources;

        public static class Report
        {
            public static void Main() => Console.Write(Text());

            public static string Text()
            {
                Assembly[] assemblies = [typeof(Report).Assembly, typeof(Words).Assembly];
                var types = assemblies.SelectMany(assembly => assembly.GetTypes());
                string[] facts =
                [
                    .. from type in types from field in type.GetFields() where field.IsLiteral select $"{type}={field.GetValue(null)}",
                    .. from owner in assemblies from name in owner.GetManifestResourceNames() select $"{name}={Read(owner, name)}",
                    .. from owner in assemblies from pair in owner.GetCustomAttributes<AssemblyMetadataAttribute>() select pair.Key,
                    .. from file in Directory.GetFiles($"{AppContext.BaseDirectory}/data") select File.ReadAllText(file),
                    $"inlined={Words.Text}",
                ];
                return string.Join(' ', facts.Order(StringComparer.Ordinal));
            }

            private static string? Read(Assembly owner, string name) => name.EndsWith(".resources")
                ? new ResourceSet(owner.GetManifestResourceStream(name)!).GetString("Text")
                : new StreamReader(owner.GetManifestResourceStream(name)!).ReadToEnd();
        }
        """;

    private int _version;

    public string Root => Path.GetDirectoryName(plugins)!;

    /// <summary>Each edit changes the reply. Those that toggle a file add it, or delete it if it exists.</summary>
    public Dictionary<string, Action> Edits => new()
    {
        ["own source"] = () => Write("plugins/probe/Own.cs", Class("Own")),
        ["library source"] = () => Write("library/Words.cs", Class("Words")),
        ["linked source"] = () => Write("shared/Linked.cs", Class("Linked")),
        ["toggle own source"] = () => Toggle("plugins/probe/More/Extra.cs", Class("Extra")),
        ["toggle linked source"] = () => Toggle("shared/nested/Added.cs", Class("Added")),
        ["toggle library source"] = () => Toggle("library/More.cs", Class("More")),
        ["resx"] = () => Write("plugins/probe/Texts.resx", $"""<root><data name="Text"><value>{Next()}</value></data></root>"""),
        ["namespace of resx"] = () => Write("plugins/probe/Texts.cs", $"namespace {Next()}; public class Texts;"),
        ["library resource"] = () => Write("library/embedded/first.txt", Next()),
        ["toggle library resource"] = () => Toggle("library/embedded/second.txt", Next()),
        ["data"] = () => Write("plugins/probe/data/own.txt", Next()),
        ["toggle library data"] = () => Toggle("library/data/copied.txt", Next()),
        ["import"] = () => Write("eng/Common.props", Properties("""<Import Project="Nested.props" />""")),
        ["nested import"] = () => Write("eng/Nested.props", Properties()),
        ["toggle optional import"] = () => Toggle("eng/Local.props", Properties()),
        ["toggle implicit import"] = () => Toggle("library/Directory.Build.targets", Properties()),
        ["library project"] = () => Write("library/library.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
              <ItemGroup>
                <AssemblyMetadata Include="{Next()}" />
                <EmbeddedResource Include="embedded/*.txt" />
                <None Update="data/**" CopyToOutputDirectory="PreserveNewest" />
              </ItemGroup>
            </Project>
            """),
    };

    public void Create()
    {
        Write("plugins/probe/plugin.json", """{"name":"probe","version":"1.0.0","language":"dotnet","sandbox":{}}""");
        Write("plugins/probe/Report.cs", Report);
        Write("plugins/probe/data/.hidden", "hidden");
        Write("plugins/probe/data/sample.log", "log");
        Write("plugins/probe/Probe.cs", """
            using MgrPlatform.PluginSdk;

            public sealed class Probe : MgrModule
            {
                [ModuleCommand("probe", Permission = "r")]
                public string Reply() => Report.Text();
            }
            """);
        Write("plugins/probe/probe.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <Import Project="$(MGRP_SDK)/MgrPlatform.Plugin.props" />
              <Import Project="../../eng/Common.props" />
              <Import Project="../../eng/Local.props" Condition="Exists('../../eng/Local.props')" />
              <PropertyGroup Condition="'$(AsProgram)' == 'true'"><OutputType>Exe</OutputType></PropertyGroup>
              <ItemGroup>
                <Compile Remove="Probe.cs" Condition="'$(AsProgram)' == 'true'" />
                <Compile Include="..\..\shared\**\*.cs" />
                <None Update="data/**" CopyToOutputDirectory="PreserveNewest" />
                <ProjectReference Include="../../library/library.csproj" />
              </ItemGroup>
            </Project>
            """);
        foreach (var (_, edit) in Edits.Where(static edit => !edit.Key.StartsWith("toggle", StringComparison.Ordinal)))
        {
            edit();
        }
    }

    private string Next() => $"V{++_version}";

    private string Class(string name) => $$"""public static class {{name}} { public const string Text = "{{Next()}}"; }""";

    private string Properties(string more = "") =>
        $"""<Project>{more}<ItemGroup><AssemblyMetadata Include="{Next()}" /></ItemGroup></Project>""";

    private void Write(string path, string text) =>
        TestModuleHost.WriteFile(Root, Path.GetDirectoryName(path)!, Path.GetFileName(path), text);

    private void Toggle(string path, string text)
    {
        if (File.Exists(Path.Combine(Root, path)))
        {
            File.Delete(Path.Combine(Root, path));
        }
        else
        {
            Write(path, text);
        }
    }
}
