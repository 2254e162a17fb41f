using System.ComponentModel;
using MgrPlatform.Linux;
using MgrPlatform.Linux.Sandbox;

namespace MgrPlatform.Modules.Runs.Sandbox.Kernel;

/// <summary>What this host's kernel can enforce.</summary>
/// <param name="LandlockAbi">0 without Landlock.</param>
/// <param name="CanSupervise">A seccomp filter can pass calls to the manager, see <see cref="CallSupervisor"/>.</param>
internal sealed record KernelSupport(int LandlockAbi, bool HasSeccomp, bool CanSupervise)
{
    private static readonly Lazy<KernelSupport> Probed = new(Probe);

    /// <summary>The manager can also read the arguments of a supervised call, see <see cref="MetadataBroker"/>.</summary>
    public bool CanSuperviseMetadata { get; init; }

    public bool ConfinesFiles => LandlockAbi >= 1;

    public bool ConfinesTruncation => LandlockAbi >= 3;

    public bool ConfinesTcpPorts => LandlockAbi >= 4;

    public bool ScopesSignals => LandlockAbi >= 6;

    public bool ConfinesUnixSockets => LandlockAbi >= 9;

    public bool ConfinesUdpPorts => LandlockAbi >= 10;

    /// <summary>What is missing to keep a module from the manager's key and from other processes; null when nothing is.</summary>
    public string? MissingSupport
    {
        get
        {
            if (!ConfinesFiles)
            {
                return "Landlock (Linux 5.13 or later, with 'landlock' among the enabled security modules)";
            }

            if (!HasSeccomp)
            {
                return "seccomp filters for this architecture";
            }

            if (!CanSupervise)
            {
                return "seccomp user notifications, or the container runtime already uses them";
            }

            return null;
        }
    }

    /// <summary>What <see cref="MissingSupport"/> means for a module with a sandbox.</summary>
    public string? Warning => MissingSupport switch
    {
        null => null,
        var missing when ConfinesFiles => $"the sandbox is not fully enforced, because this host lacks {missing}",
        var missing => $"the file sandbox is not enforced, because this host lacks {missing}; the module can read this user's keyrings",
    };

    /// <param name="highestAbi">Makes the manager use no more of Landlock than an older kernel has.</param>
    public static KernelSupport OfThisHost(int? highestAbi) =>
        Probed.Value with { LandlockAbi = Math.Clamp(highestAbi ?? int.MaxValue, 0, Probed.Value.LandlockAbi) };

    private static KernelSupport Probe()
    {
        if (!SystemCall.AreKnown)
        {
            return new KernelSupport(0, HasSeccomp: false, CanSupervise: false);
        }

        // The supervisor hands out descriptors, which Linux 5.9 introduced.
        var canSupervise = Environment.OSVersion.Version >= new Version(5, 9) && CanFilter(isSupervised: true);
        return new KernelSupport(LandlockRules.ProbeAbi(), canSupervise || CanFilter(isSupervised: false), canSupervise)
        {
            CanSuperviseMetadata = canSupervise && MayReadMemoryOfChildren(),
        };
    }

    private static bool MayReadMemoryOfChildren()
    {
        const string Yama = "/proc/sys/kernel/yama/ptrace_scope";
        try
        {
            return !File.Exists(Yama) || File.ReadAllText(Yama).Trim() is "0" or "1";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static bool CanFilter(bool isSupervised)
    {
        try
        {
            using var supervisor = isSupervised ? new CallSupervisor(mayConnect: false, MetadataBroker.None) : null;
            ConfinedThread.Run(ruleset: -1, Bpf.ToBytes(Bpf.Allow), supervisor, spawn: null);
            return true;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
