using MgrPlatform.Linux;
using MgrPlatform.Linux.Sandbox;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Sandbox.Kernel;

/// <summary>A Landlock ruleset for one ABI. Every right that it handles is denied unless a rule grants it.</summary>
internal sealed class LandlockRules
{
    /// <summary>The rights that apply to a single file. The kernel refuses a rule that gives a file any other.</summary>
    public const ulong FileRights = Execute | WriteFile | ReadFile | Truncate | DeviceIoctl | UseUnixSocket;

    private const ulong Execute = 1, WriteFile = 2, ReadFile = 4, ReadDirectory = 8, RemoveDirectory = 1 << 4, RemoveFile = 1 << 5;
    private const ulong MakeDirectory = 1 << 7, MakeFile = 1 << 8, MakeFifo = 1 << 10, RightsOfAbi1 = (1 << 13) - 1;
    private const ulong Refer = 1 << 13, Truncate = 1 << 14, DeviceIoctl = 1 << 15, UseUnixSocket = 1 << 16;
    private const ulong BindTcp = 1, ConnectTcp = 2, BindUdp = 4, SendUdp = 8;
    private const ulong ScopeAbstractSockets = 1, ScopeSignals = 2;
    private const ulong Read = ReadFile | ReadDirectory;

    // Not symbolic links: the manager follows them when it resolves the granted paths for the next start.
    private const ulong Write =
        Read | WriteFile | RemoveDirectory | RemoveFile | MakeDirectory | MakeFile | MakeFifo | Refer | Truncate | DeviceIoctl;

    private const int DnsPort = 53;

    private readonly List<(string Path, ulong Rights)> _paths = [];
    private readonly List<(int Port, ulong Rights)> _ports = [];

    public LandlockRules(int abi, PluginSandbox sandbox)
    {
        ulong Since(int first, ulong rights) => abi >= first ? rights : 0;
        HandledFiles = Since(1, RightsOfAbi1) | Since(2, Refer) | Since(3, Truncate) | Since(5, DeviceIoctl) | Since(9, UseUnixSocket);
        HandledNetwork = (sandbox.Connect.IsAny ? 0 : Since(4, ConnectTcp) | Since(10, SendUdp))
            | (sandbox.Listen.IsAny ? 0 : Since(4, BindTcp) | Since(10, BindUdp));
        Scopes = Since(6, ScopeAbstractSockets | ScopeSignals);
        AddPorts(sandbox.Listen.Numbers, BindTcp | BindUdp);
        if (!sandbox.Connect.IsEmpty)
        {
            AddPorts([.. sandbox.Connect.Numbers, DnsPort], ConnectTcp | SendUdp);

            // A UDP client gets an ephemeral port, and getaddrinfo finds the source address by connecting to port 0.
            AddPorts([0], BindUdp | SendUdp);
        }
    }

    public ulong HandledFiles { get; }

    public ulong HandledNetwork { get; }

    public ulong Scopes { get; }

    public IReadOnlyList<(string Path, ulong Rights)> Paths => _paths;

    public IReadOnlyList<(int Port, ulong Rights)> Ports => _ports;

    /// <summary>The highest ABI that works; 0 when Landlock is missing, disabled or blocked by a container's profile.</summary>
    public static int ProbeAbi()
    {
        // Some EL9 kernels report an ABI whose rights they then refuse.
        for (var abi = Landlock.QueryAbi(); abi > 0; abi--)
        {
            var rules = new LandlockRules(abi, PluginSandbox.Strictest);
            if (Landlock.CanHandle(rules.HandledFiles, rules.HandledNetwork, rules.Scopes))
            {
                return abi;
            }
        }

        return 0;
    }

    public void AllowReading(IEnumerable<string> paths, bool mayExecute) => AddPaths(paths, Read | (mayExecute ? Execute : 0));

    public void AllowListing(IEnumerable<string> directories) => AddPaths(directories, ReadDirectory);

    public void AllowWriting(IEnumerable<string> paths, bool mayExecute) => AddPaths(paths, Write | (mayExecute ? Execute : 0));

    /// <summary>For the directory with the run's socket and documents.</summary>
    public void AllowConnecting(string directory) => AddPaths([directory], Read | UseUnixSocket);

    public bool AllowsReading(string path) => Allows(path, ReadFile);

    public bool AllowsWriting(string path) => Allows(path, WriteFile);

    /// <summary>Creates the ruleset in the kernel, skipping paths that do not exist.</summary>
    /// <returns>Its descriptor, which the caller closes; -1 without Landlock.</returns>
    public int Create()
    {
        if (HandledFiles == 0)
        {
            return -1;
        }

        var ruleset = Landlock.Create(HandledFiles, HandledNetwork, Scopes);
        try
        {
            foreach (var (path, rights) in _paths)
            {
                Landlock.AllowPath(ruleset, path, rights, rights & FileRights);
            }

            foreach (var (port, rights) in _ports)
            {
                Landlock.AllowPort(ruleset, port, rights);
            }

            return ruleset;
        }
        catch
        {
            Landlock.Close(ruleset);
            throw;
        }
    }

    private bool Allows(string path, ulong right) =>
        HandledFiles == 0 || _paths.Exists(rule => (rule.Rights & right) != 0 && Posix.IsWithin(path, rule.Path));

    private void AddPaths(IEnumerable<string> paths, ulong rights)
    {
        foreach (var path in paths)
        {
            _paths.Add((path, rights & HandledFiles));
        }
    }

    private void AddPorts(IEnumerable<int> ports, ulong rights)
    {
        if ((rights & HandledNetwork) != 0)
        {
            _ports.AddRange(ports.Select(port => (port, rights & HandledNetwork)));
        }
    }
}
