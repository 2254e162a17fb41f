using System.Collections.Immutable;
using System.Diagnostics;
using System.Net.Sockets;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>A process in a session of its own, started or forked, with all that it starts.</summary>
internal sealed class OwnProcess : IRunProcess
{
    private static readonly TimeSpan LeaveTime = TimeSpan.FromSeconds(1);

    private readonly RunLaunch _launch;
    private readonly int _id;
    private readonly Stream[] _pipes;
    private readonly ProcessFamily _family;

    public OwnProcess(RunLaunch launch, int id, Task<string> exited, Stream output, Stream errors)
    {
        (_launch, _id, _pipes, Exited) = (launch, id, [output, errors], exited);
        _family = new ProcessFamily(id, launch.Environment[ChildFamily.Mark]);
        ModuleProcesses.Add(_family, launch.Start.Plugin.Name, isTrusted: launch.Start.HasHostIsolation);
        OrphanReaper.Add(id);
        Drained = Task.WhenAll(launch.Output.PumpAsync(output), launch.Errors.PumpAsync(errors));
    }

    /// <summary>What a child gets of the manager's environment, which may hold secrets.</summary>
    public static ImmutableDictionary<string, string> Inherited => FromEnvironment([
            "PATH", "HOME", "USER", "LOGNAME", "LANG", "LC_ALL", "TZ", "TMPDIR", "DOTNET_ROOT", "SSL_CERT_FILE", "SSL_CERT_DIR",
            "NODE_EXTRA_CA_CERTS", "CEPH_CONF", "http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY",
            "REQUESTS_CA_BUNDLE", "KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT", "POD_NAMESPACE", "ROOK_CEPH_CLUSTER_CRD_NAME",
            "ROOK_CEPH_CLUSTER_CRD_VERSION", "ROOK_OPERATOR_NAMESPACE", "KUBERNETES_SERVICE_PORT_HTTPS", "POD_NAME", "NODE_NAME",
            "CONTAINER_IMAGE", "CEPH_USE_RANDOM_NONCE", "NODE_USE_SYSTEM_CA",
            "OPENSSL_CONF", "OPENSSL_CONF_INCLUDE", "OPENSSL_MODULES", "OPENSSL_ENGINES", "OPENSSL_FORCE_FIPS_MODE",
        ]);

    /// <summary>
    /// How Ceph's tools find the cluster. Under Rook, ceph.conf is empty and only these name the monitors. They can contain a key, so only
    /// a module that may use the manager's credentials gets them.
    /// </summary>
    public static ImmutableDictionary<string, string> ClusterAccess => FromEnvironment(["CEPH_ARGS", "CEPH_KEYRING"]);

    public int? Id => _id;

    public IReadOnlyList<int> Processes => _family.ListMembers();

    public Task<string> Exited { get; }

    /// <summary>The kernel shows it as exited. <see cref="Exited"/> follows when its parent has collected the status.</summary>
    public bool IsDead => ProcessTable.Stat(_id) is null or { HasExited: true };

    public Task Drained { get; }

    public Task<Socket>? Connection { get; init; }

    public ProcessUsage? Usage => _family.Measure();

    public static OwnProcess Start(RunLaunch launch)
    {
        var folder = launch.Start.HasHostIsolation ? "" : launch.Start.Folder; // Empty is the manager's working directory.
        var process = Spawn(launch.Plan.Program, launch.Plan.Arguments, launch.Environment, folder);
        process.StandardInput.Close();
        var (id, output, errors) = (process.Id, process.StandardOutput.BaseStream, process.StandardError.BaseStream);
        return new OwnProcess(launch, id, ExitOfAsync(process), output, errors);
    }

    /// <summary>In a session of its own: a Ctrl-C on the terminal is the manager's to handle.</summary>
    public static Process Spawn(
        string program, IEnumerable<string> arguments, ImmutableDictionary<string, string> environment, string folder)
    {
        // .NET would look for a bare name in the manager's working directory before PATH.
        var info = new ProcessStartInfo(ProgramPath.Resolve(program) ?? program, arguments)
        {
            StartDetached = true,
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        info.Environment.Clear();
        foreach (var (name, value) in environment)
        {
            info.Environment[name] = value;
        }

        return Process.Start(info) ?? throw new IOException($"{program} was not started");
    }

    /// <summary>Takes ownership of the process and waits for its exit. The caller still owns its streams.</summary>
    public static async Task<string> ExitOfAsync(Process process)
    {
        using (process)
        {
            return IRunProcess.Describe(await process.WaitForExitStatusAsync());
        }
    }

    public bool DumpStacks()
    {
        if (_launch.Plan.CanDumpStacks && !Exited.IsCompleted)
        {
            Posix.Signal(_id, Posix.SignalUser1);
            return true;
        }

        return false;
    }

    public void RefreshProcesses() => _family.Refresh();

    public void Kill()
    {
        // After the process has exited, its PID may have been reused.
        foreach (var member in Exited.IsCompleted ? [] : ChildFamily.Descendants(_id))
        {
            Posix.Signal(member, Posix.SignalKill);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        await Exited.CompletesWithinAsync(LeaveTime);
        _family.Kill();
        await ChildFamily.EndMarkedAsync(_launch.Environment[ChildFamily.Mark], _id);
        ModuleProcesses.Remove(_family);
        _family.Dispose();
        OrphanReaper.Remove(_id);
        await Drained.CompletesWithinAsync(LeaveTime);
        Array.ForEach(_pipes, static pipe => pipe.Dispose());
    }

    private static ImmutableDictionary<string, string> FromEnvironment(string[] names) => names
        .Where(static name => Environment.GetEnvironmentVariable(name) is not null)
        .ToImmutableDictionary(static name => name, static name => Environment.GetEnvironmentVariable(name)!);
}
