using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Conditions;

/// <summary>A module with one command, which has the module's name. Its code can test <c>fixed()</c>, which a file turns true.</summary>
internal sealed class FaultyModule(ModuleHosts hosts, string host, string name)
{
    public const string Result = "the result";

    public string Name => name;

    public string Folder => Path.Combine(hosts.PluginPathOf(host), name);

    public string Elsewhere => Path.Combine(hosts.Folder, name);

    private string FixedFile => Path.Combine(hosts.Folder, $"{name}.fixed");

    /// <summary>It fails at its first load, so that no table has its command.</summary>
    public async Task CreateAsync()
    {
        Directory.CreateDirectory(Folder);
        Save(onImport: "assert fixed(), 'the cause'");
        await UntilAsync(AvailabilityKind.Disabled);
        await CephAsync("mgr module enable NAME --force");
        await UntilAsync(AvailabilityKind.Failed);
    }

    public void Fix() => File.WriteAllText(FixedFile, "");

    public Task CephAsync(string command) => hosts.MustAsync(host, command.Replace("NAME", name, StringComparison.Ordinal));

    public Task UntilAsync(AvailabilityKind condition) => Eventually.SeeAsync(
        () => hosts.FindAsync(host, name),
        row => string.Equals($"{row?["condition"] ?? "missing"}", $"{condition}", StringComparison.OrdinalIgnoreCase),
        $"{name} is {condition}",
        TestContext.Current.CancellationToken);

    public Task RunAsync(bool hasCommand = true, int storeVersion = 1)
    {
        Save(hasCommand: hasCommand, storeVersion: storeVersion);
        return UntilAsync(AvailabilityKind.Running);
    }

    public void Save(string onImport = "", string onMigrate = "", string canRun = "True", bool hasCommand = true, int storeVersion = 1)
    {
        Write("module.py", $"""
            import os, time
            from mgr_module import CLIReadCommand, MgrModule
            def fixed(): return os.path.exists("{FixedFile}")
            def wait():
                while not fixed(): time.sleep(0.05)
            {onImport}
            class Module(MgrModule):
                @staticmethod
                def can_run(): return {canRun}, "the cause"
                def migrate_store(self, from_version): pass; {onMigrate}
                @CLIReadCommand("{(hasCommand ? name : $"old {name}")}")
                def reply(self): return 0, "{Result}\n", ""
            """);
        WriteManifest("python", storeVersion);
    }

    public void SaveProject(string sdk)
    {
        Write($"{name}.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
              <ItemGroup><Reference Include="{sdk}" Private="false" /></ItemGroup>
              <Target Name="Wait" BeforeTargets="CoreCompile"><Exec Command="until test -e {FixedFile}; do sleep 0.1; done" /></Target>
            </Project>
            """);
        Write("Module.cs", $$"""
            using MgrPlatform.PluginSdk;
            public sealed class Module : MgrModule
            {
                [ModuleCommand("{{name}}", Permission = "r")]
                public string Reply() => "{{Result}}\n";
            }
            """);
        WriteManifest("dotnet", storeVersion: 1);
    }

    public async Task InstallAndEditAsync()
    {
        await RunAsync(hasCommand: false);
        await ToolRun.RunMgrpAsync(hosts.Folder, "module", "pack", Folder, "--no-check");
        foreach (var command in new[] { $"install -i {name}-1.0.0.mgrp", $"reload {name}", $"info {name} -f plain", "ls" })
        {
            Assert.Contains($"hides the directory {Folder}", await hosts.CephAsync(host, $"module {command}"), StringComparison.Ordinal);
        }

        Save();
        await hosts.ExpectPrintedAsync(host, $"not reloaded: the installed package {name} 1.0.0 hides");
    }

    private void WriteManifest(string language, int storeVersion) => Write("plugin.json", $$$"""
        {"name": "{{{name}}}", "version": "1.0.0", "language": "{{{language}}}", "store_version": {{{storeVersion}}},
         "capabilities": {"store": ["*"]}, "limits": {"start_timeout_s": 300}}
        """);

    private void Write(string file, string text) => File.WriteAllText(Path.Combine(Folder, file), text);
}
