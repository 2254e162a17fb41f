using MgrPlatform.Cli.Tests.Manual;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Apply;

/// <summary>A dev cluster, optionally with a sidecar, and a directory for packages and modules.yaml.</summary>
internal sealed class ApplySite : IAsyncDisposable
{
    /// <summary>It reads its options only as it starts, and does not start without a country.</summary>
    private const string Code = """
        from mgr_module import CLIReadCommand, MgrModule, Option
        class Module(MgrModule):
            MODULE_OPTIONS = [Option("country"), Option("interval", type="secs", max=3600), Option("loud", type="bool"),
                              Option("suffix", default="!"), {"name": "token", "secret": True}]
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.seen = [self.get_module_option(name) for name in ("country", "interval", "loud", "suffix")]
                assert self.seen[0], "no country"
            @CLIReadCommand("NAME")
            def show(self):
                return 0, "VERSION %s" % self.seen, ""
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private readonly Stack<RunningCommand> _servers = [];

    /// <summary>The directory of the cluster or the sidecar that gets the commands.</summary>
    public string Host { get; private set; } = "";

    public string FilePath => Path.Combine(_folder, "modules.yaml");

    public async Task StartAsync(bool isSidecar)
    {
        await ServeAsync("dev");
        if (isSidecar)
        {
            await ServeAsync("sidecar", "-c", "dev/ceph.conf");
        }
    }

    public void Pack(string name, string version, string fields = "", string template = Code)
    {
        var source = Directory.CreateDirectory(Path.Combine(_folder, name)).FullName;
        var manifest = $$"""{"name": "{{name}}", "version": "{{version}}", "language": "python", "sandbox": {} {{fields}} }""";
        var code = template.Replace("NAME", name, StringComparison.Ordinal).Replace("VERSION", version, StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(source, "plugin.json"), manifest);
        File.WriteAllText(Path.Combine(source, "module.py"), code);
        var files = Directory.GetFiles(source).ToDictionary(static file => Path.GetFileName(file));
        PackageWriter.Write(PluginCatalog.Read(source), files, _folder);
    }

    /// <summary>The first entry is in line 3.</summary>
    public void Write(params string[] entries) =>
        File.WriteAllLines(FilePath, ["format: 1", "modules:", .. entries.Select(static entry => $"  {entry}")]);

    public async Task<ToolRun> ApplyAsync(int exitCode, params string[] options)
    {
        var run = await ToolRun.RunMgrpAsync(_folder, ["module", "apply", "modules.yaml", "--dir", Host, .. options]);
        Assert.True(run.ExitCode == exitCode, run.Everything);
        return run;
    }

    public async Task<string> CephAsync(string command)
    {
        var run = await ToolRun.RunMgrpAsync(_folder, ["ceph", "--dir", Host, .. command.Split(' ')]);
        Assert.True(run.ExitCode == 0, run.Everything);
        return run.Output.Trim();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await using (server)
            {
                await server.StopAsync(CancellationToken.None);
            }
        }

        Directory.Delete(_folder, recursive: true);
    }

    private async Task ServeAsync(string subcommand, params string[] options)
    {
        Host = Path.Combine(_folder, subcommand);
        var info = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), [subcommand, "--dir", Host, .. options]);
        info.WorkingDirectory = _folder;
        _servers.Push(new RunningCommand(info));
        await _servers.Peek().ExpectLineAsync("READY", TestContext.Current.CancellationToken);
    }
}
