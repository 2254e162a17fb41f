using System.Collections.Immutable;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;

namespace MgrPlatform.Modules.Runs.Runtimes.Python;

/// <summary>Starts Python modules: the plugin's own interpreter or the host's, with the SDK's runner.</summary>
internal sealed class PythonPlanner(ModuleHostOptions options) : ILaunchPlanner
{
    public const string CephModulesVariable = "MGRP_CEPH_MODULES";
    public const string NoBytecodeVariable = "PYTHONDONTWRITEBYTECODE";

    /// <summary>
    /// It imports nothing from the working directory, which may be a sandboxed module's. An error after the version leaves only the
    /// files unknown, as for a Python without OpenSSL.
    /// </summary>
    public static readonly ImmutableArray<string> Question =
    [
        "-c",
        """
        import sys
        print(sys.executable)
        print('.'.join(str(n) for n in sys.version_info[:3]))
        sys.path = [path for path in sys.path if path]
        import os, sysconfig
        for path in (sysconfig.get_config_var('TZPATH') or '').split(':'):
            print('zones=' + path)
        import _ssl
        print('openssl=' + os.path.dirname(_ssl.get_default_verify_paths()[1]))
        """,
    ];

    private string Runner => Path.Combine(options.SdkDirectory, "python", "mgrp_runner.py");

    public string? FindObstacle(RunnerStart start)
    {
        var program = Program(start.Plugin);
        if (Interpreter.FindObstacle(start, program, Question, PythonSearch.Oldest, "Python") is { } obstacle)
        {
            var isDefault = start.Plugin.Manifest?.Interpreter is null && PythonSearch.IsDefault(program);
            return isDefault ? $"{obstacle}. {PythonSearch.InstallHint}" : obstacle;
        }

        return File.Exists(Runner) ? null : $"the Python SDK is not at {Runner}";
    }

    public Task<LaunchPlan> PlanAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        var program = Program(start.Plugin);
        var python = Interpreter.FindTrusted(start, program, Question);
        return Task.FromResult(new LaunchPlan(
            python?.Path ?? program,
            [Runner],
            Variables(start.Plugin),
            start.Plugin.Manifest?.Entry,
            CanDumpStacks: true) { Engine = "python", InterpreterFiles = python?.Files ?? InterpreterFiles.Unknown });
    }

    /// <summary>Null when it is not known. Asking runs the interpreter unconfined, so a package cannot name just any program.</summary>
    public Version? VersionFor(Plugin plugin)
    {
        var isTrusted = plugin.Manifest?.Interpreter is not { } own
            || (Path.GetFullPath(own) is var path && Posix.IsWithin(path, "/usr")
                && Path.GetFileName(path).StartsWith("python", StringComparison.Ordinal));
        return isTrusted ? Interpreter.Find(Program(plugin), Question)?.Version : null;
    }

    /// <summary>With MGRP_CEPH_MODULES a module can import one of Ceph's, such as orchestrator, from another plugin path.</summary>
    private ImmutableDictionary<string, string> Variables(Plugin plugin)
    {
        var variables = ImmutableDictionary<string, string>.Empty.Add("PYTHONUNBUFFERED", "1").Add(NoBytecodeVariable, "1");
        if (plugin.Manifest is { Capabilities.Rados: true })
        {
            // An author's machine need not have Ceph's bindings, and without a cluster they could not connect.
            variables = variables.Add("MGRP_BINDINGS", options.HasWorkingCopies || options.Rados is null ? "optional" : "required");
        }

        return CephModules.FindFolder(options.PluginPaths) is { } ceph ? variables.Add(CephModulesVariable, ceph) : variables;
    }

    private string Program(Plugin plugin) => plugin.Manifest?.Interpreter ?? PythonSearch.Choose(options.Python);
}
