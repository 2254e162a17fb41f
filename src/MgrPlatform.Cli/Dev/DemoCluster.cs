using System.ComponentModel;
using System.Diagnostics;
using MgrPlatform.Cli.Scaffold;
using MgrPlatform.Commands;
using MgrPlatform.DevHost;

namespace MgrPlatform.Cli.Dev;

/// <summary>What <c>--demo</c> adds to a generated cluster: the bundled advisers, and an editable module in each language.</summary>
internal sealed class DemoCluster(string directory, DevTerminal terminal)
{
    private const int Osds = 24;
    private const int Pgs = 512;
    private const string CSharpModule = "hello_cs";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan ListSdksTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ScanTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly List<string> _samples = [];
    private bool _hasDotNetSdk;

    /// <summary>The commands that <see cref="PrintTour"/> suggests after the edit, in order.</summary>
    public static IReadOnlyList<(string Purpose, string[] Commands)> Tour { get; } =
    [
        ("Find the risks that HEALTH_OK hides", ["checkup"]),
        ("See what a command would do", ["preview osd out 3"]),
        ("See how much space balancing would gain", ["rebalance plan"]),
        ("Cause an outage, and find its cause",
            ["osd set noout", "stop host node-001", "preview reboot node-003", "stop host node-003", "diagnose"]),
    ];

    /// <summary>Whether the directory has a demo. Its modules stay enabled, so it needs them even without <c>--demo</c>.</summary>
    public bool Exists => File.Exists(Marker);

    private string Marker => Path.Combine(directory, "cluster.demo");

    private string Modules => Path.Combine(directory, "modules");

    /// <exception cref="CommandLineException">The options or the directory describe another cluster.</exception>
    public DevOptions Apply(DevOptions options)
    {
        if (options is not { Snapshot: null, Osds: null, Pgs: null, DbSize: null })
        {
            throw new CommandLineException(
                "the demo cluster has its own OSDs and PGs; omit --from, --osds, --pgs and --db-size, "
                    + (Exists ? "or use another --dir" : "or omit --demo"));
        }

        if (!Exists && File.Exists(new DevDirectory(directory).Conf))
        {
            throw new CommandLineException(
                $"the cluster in {directory} was created without --demo; delete the directory, or use another --dir", ExitCode.Failure);
        }

        return options with { Osds = Osds, Pgs = Pgs, PluginPaths = options.PluginPaths.Add(Modules) };
    }

    /// <summary>Writes the modules that need no build. The cluster's directory must be locked.</summary>
    public void Prepare()
    {
        File.WriteAllBytes(Marker, []);
        Directory.CreateDirectory(Modules, OwnerOnly);
        AddSample("hello_py", "python");
        AddSample("hello_js", "javascript");
        if (File.Exists(Path.Combine(SdkDirectory.Of("javascript"), "vendor", "babel-parser.js")))
        {
            AddSample("hello_ts", "typescript");
        }
        else
        {
            terminal.Print("The TypeScript module is left out, because mgrp was built without TypeScript support.");
        }

        _hasDotNetSdk = HasDotNetSdk();
        if (!_hasDotNetSdk)
        {
            terminal.Print("The C# module needs the .NET 11 SDK, which is not in PATH.");
        }
    }

    public bool Owns(string module) => _samples.Contains(module);

    public Task EnableModulesAsync(DevAdmin admin, CancellationToken cancellationToken) =>
        EnableAsync(admin, RootHelp.ModuleCommands.Concat(_samples), cancellationToken);

    /// <summary>Runs last, because a starting manager waits for every module that it finds, and the first build is slow.</summary>
    public async Task AddCSharpModuleAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        if (_hasDotNetSdk)
        {
            AddSample(CSharpModule, "csharp");

            // Otherwise it is reported as missing until the manager's next scan.
            var waiting = Stopwatch.StartNew();
            while (waiting.Elapsed < ScanTimeout && cluster.Managers.Modules.All(static module => module.Name != CSharpModule))
            {
                await Task.Delay(PollInterval, cancellationToken);
            }

            await EnableAsync(cluster.Admin, [CSharpModule], cancellationToken);
        }
    }

    /// <param name="shown">The cluster's directory as the user would type it.</param>
    public void PrintTour(string shown)
    {
        terminal.Print("Five things to try. Type the commands here:");
        terminal.Print($"1. Change \"Hello\" in {ShellWords.Quote(Path.Combine(shown, "modules/hello_py/module.py"))} between two calls:");
        terminal.Print("     hello_py Ada");
        terminal.Print($"   The same works for {string.Join(", ", _samples.Skip(1))}{(_hasDotNetSdk ? " (once it is built)" : "")}.");
        foreach (var (index, (purpose, commands)) in Tour.Index())
        {
            terminal.Print($"{index + 2}. {purpose}:");
            foreach (var command in commands)
            {
                terminal.Print($"     {command}");
            }
        }

        terminal.Print("'help' lists the commands that control the daemons. 'exit' stops the cluster.");
    }

    private static Task EnableAsync(DevAdmin admin, IEnumerable<string> modules, CancellationToken cancellationToken) => admin.StepAsync(
        token => Task.WhenAll(modules.Select(module => new DevSeed(admin).SeedModuleAsync(module, token))), cancellationToken);

    private static bool HasDotNetSdk()
    {
        try
        {
            return Process.RunAndCaptureText("dotnet", ["--list-sdks"], ListSdksTimeout).StandardOutput.Split('\n')
                .Any(static line => int.TryParse(line.Split('.')[0], out var major) && major >= Environment.Version.Major);
        }
        catch (Exception error) when (error is Win32Exception or TimeoutException)
        {
            return false;
        }
    }

    /// <summary>An existing folder is the user's. A new one is moved into place, so that it is never seen half written.</summary>
    private void AddSample(string name, string language)
    {
        _samples.Add(name);
        var folder = Path.Combine(Modules, name);
        if (Path.Exists(folder))
        {
            return;
        }

        var staging = Directory.CreateDirectory(Path.Combine(directory, $".new-{Path.GetRandomFileName()}"), OwnerOnly);
        try
        {
            var staged = Path.Combine(staging.FullName, name);
            PluginScaffold.Write(staged, language, SdkDirectory.Of(PluginScaffold.RuntimeOf(language)));
            Directory.Move(staged, folder);
        }
        finally
        {
            staging.Delete(recursive: true);
        }
    }
}
