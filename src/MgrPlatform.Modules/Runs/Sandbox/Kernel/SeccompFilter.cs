using System.Collections.Concurrent;
using MgrPlatform.Linux;
using MgrPlatform.Linux.Sandbox;
using MgrPlatform.Modules.Data.Catalog;
using static MgrPlatform.Linux.Sandbox.Bpf;

namespace MgrPlatform.Modules.Runs.Sandbox.Kernel;

/// <summary>A sandbox's seccomp filter. It denies what Landlock does not control, or not with this kernel's ABI.</summary>
internal sealed record SeccompFilter(KernelSupport Kernel, FilterMode Mode)
{
    /// <summary>Placeholders for the process and its group in a <see cref="FilterMode.SelfInstalled"/> filter.</summary>
    public const uint OwnProcess = 0x5A5A5A51, OwnGroup = 0x5A5A5A52;

    private const uint Unix = 1, Inet = 2, Inet6 = 10, Netlink = 16;
    private const uint SocketTypeMask = 0xF, Stream = 1, Datagram = 2, SequencedPacket = 5, Tcp = 6, Udp = 17, Routing = 0;
    private const uint FastOpen = 0x20000000;
    private const uint CloneThread = 0x10000, CloneParent = 0x8000, CloneNamespaces = 0x7E020000;
    private const uint AccessModeMask = 3, TruncateOnOpen = 0x200;
    private const uint SetOwner = 8, SetOwnerEx = 15, SetLease = 1024, IoctlSetOwner = 0x8901, IoctlSetGroup = 0x8902;
    private const uint IoctlSetFileFlags = 0x40086602, IoctlSetFileAttributes = 0x401C5820;
    private const uint NewListener = 8;

    private static readonly ConcurrentDictionary<SeccompFilter, byte[]> Compiled = new();

    public bool MayConnect { get; private init; }

    private static Instruction[] NotPermitted => Fail(1);

    private static Instruction[] AccessDenied => Fail(13);

    private bool MayConnectAnywhere { get; init; }

    private bool MayListen { get; init; }

    private bool MayStartPrograms { get; init; }

    private bool MayChangeMetadata { get; init; }

    /// <summary>For calls that only the runner's start needs.</summary>
    private Instruction[] OnlyAtStart => Mode switch
    {
        FilterMode.Supervised => Supervise,
        FilterMode.Unsupervised => Allow,
        _ => NotPermitted,
    };

    public static SeccompFilter Of(PluginSandbox sandbox, KernelSupport kernel, FilterMode mode) => new(kernel, mode)
    {
        MayConnect = !sandbox.Connect.IsEmpty,
        MayConnectAnywhere = sandbox.Connect.IsAny,
        MayListen = !sandbox.Listen.IsEmpty,
        MayStartPrograms = sandbox.Programs,
        MayChangeMetadata = !sandbox.Write.IsEmpty,
    };

    /// <summary>The program; empty on a kernel without seccomp. The caller must not change it.</summary>
    public byte[] Compile() => Kernel.HasSeccomp ? Compiled.GetOrAdd(this, static filter => ToBytes(Program(filter.Rules()))) : [];

    private Dictionary<SystemCall, Instruction[]> Rules()
    {
        var rules = SystemCall.NeverAllowed.ToDictionary(static call => call, static _ => NotPermitted);

        // A filter cannot see the arguments of these, and io_uring would make calls on the module's behalf.
        rules[SystemCall.Clone3] = rules[SystemCall.OpenAt2] = rules[SystemCall.IoUringSetup] = Missing;

        // The module's own supervisor would take precedence over the manager.
        rules[SystemCall.Seccomp] = [.. IfAnyBit(1, NewListener, NotPermitted), .. Allow];
        AddFileRules(rules);
        AddSocketRules(rules);
        AddProcessRules(rules);
        AddSignalRules(rules);
        return rules;
    }

    private void AddFileRules(Dictionary<SystemCall, Instruction[]> rules)
    {
        rules[SystemCall.Open] = OpenRule(flags: 1);
        rules[SystemCall.OpenAt] = OpenRule(flags: 2);
        if (Kernel is { ConfinesFiles: true, ConfinesTruncation: false })
        {
            rules[SystemCall.Truncate] = AccessDenied;
        }

        // A descriptor's owner receives signals, and a lease blocks other processes that open the file.
        rules[SystemCall.Fcntl] = [.. If(1, [SetOwner, SetOwnerEx, SetLease], NotPermitted), .. Allow];
        uint[] ioctls = [IoctlSetOwner, IoctlSetGroup, IoctlSetFileFlags, IoctlSetFileAttributes];
        rules[SystemCall.Ioctl] = [.. If(1, ioctls, NotPermitted), .. Allow];
        if (Kernel.CanSuperviseMetadata)
        {
            Array.ForEach(MetadataCall.All, change => rules[change.Call] = Supervise);
        }
        else if (!MayChangeMetadata)
        {
            Array.ForEach(MetadataCall.All, change => rules[change.Call] = NotPermitted);
            rules[SystemCall.UtimensAt] = [.. IfNull(1, Allow), .. NotPermitted];
        }
    }

    /// <summary>Landlock lets any file be opened for neither reading nor writing, and before ABI 3 a readable one be truncated.</summary>
    private Instruction[] OpenRule(int flags) =>
    [
        .. IfMasked(flags, AccessModeMask, [AccessModeMask], AccessDenied),
        .. Kernel.ConfinesTruncation ? [] : IfMasked(flags, AccessModeMask | TruncateOnOpen, [TruncateOnOpen], AccessDenied),
        .. Allow,
    ];

    private void AddSocketRules(Dictionary<SystemCall, Instruction[]> rules)
    {
        var unix = (Kernel.ConfinesUnixSockets, Mode) switch
        {
            (true, _) or (_, FilterMode.Unsupervised) => Allow,
            (_, FilterMode.Supervised) => [.. IfMasked(1, SocketTypeMask, [Stream], Supervise), .. AccessDenied],
            _ => AccessDenied,
        };

        // Only TCP and UDP, because Landlock does not see the ports of MPTCP or SCTP. Netlink lists the host's addresses.
        Instruction[] network =
        [
            .. If(0, [Inet, Inet6], IfMasked(1, SocketTypeMask, [Stream, Datagram], [.. If(2, [0, Tcp, Udp], Allow), .. AccessDenied])),
            .. If(0, [Netlink], If(2, [Routing], Allow)),
        ];
        rules[SystemCall.Socket] = [.. If(0, [Unix], unix), .. MayConnect || MayListen ? network : [], .. AccessDenied];

        // One end of a datagram pair can still send to any other socket.
        rules[SystemCall.SocketPair] = [.. If(0, [Unix], IfMasked(1, SocketTypeMask, [Stream, SequencedPacket], Allow)), .. AccessDenied];
        if (Mode == FilterMode.Supervised && !Kernel.ConfinesUnixSockets)
        {
            rules[SystemCall.Connect] = Supervise;
        }
        else if (Mode == FilterMode.SelfInstalled && !MayConnect)
        {
            rules[SystemCall.Connect] = AccessDenied;
        }

        if (!MayListen)
        {
            rules[SystemCall.Listen] = AccessDenied; // Without bind it picks a port that Landlock does not check.
        }

        if (!MayConnectAnywhere && (MayConnect || MayListen))
        {
            // TCP Fast Open connects without the call that Landlock checks.
            rules[SystemCall.SendTo] = rules[SystemCall.SendMmsg] = [.. IfAnyBit(3, FastOpen, AccessDenied), .. Allow];
            rules[SystemCall.SendMsg] = [.. IfAnyBit(2, FastOpen, AccessDenied), .. Allow];
        }
    }

    private void AddProcessRules(Dictionary<SystemCall, Instruction[]> rules)
    {
        rules[SystemCall.CloneTask] =
        [
            .. IfAnyBit(0, CloneNamespaces | CloneParent, NotPermitted),
            .. IfAnyBit(0, CloneThread, Allow),
            .. MayStartPrograms ? Allow : OnlyAtStart,
        ];
        if (!MayStartPrograms)
        {
            rules[SystemCall.Fork] = rules[SystemCall.Vfork] = OnlyAtStart;
        }

        // All of the module's processes stay in one session and group, where the manager finds them.
        rules[SystemCall.SetSid] = OnlyAtStart;
        rules[SystemCall.SetPgid] = NotPermitted;

        // Limits and priorities: only the caller's own.
        Instruction[] onlyCaller = [.. If(0, [0], Allow), .. NotPermitted];
        rules[SystemCall.Prlimit64] = [.. IfNull(2, Allow), .. onlyCaller];
        rules[SystemCall.SchedSetParam] = rules[SystemCall.SchedSetScheduler] = onlyCaller;
        rules[SystemCall.SchedSetAffinity] = rules[SystemCall.SchedSetAttr] = onlyCaller;
        rules[SystemCall.SetPriority] = [.. If(0, [0], If(1, [0], Allow)), .. NotPermitted];
        rules[SystemCall.IoprioSet] = [.. If(0, [1], If(1, [0], Allow)), .. NotPermitted];
    }

    private void AddSignalRules(Dictionary<SystemCall, Instruction[]> rules)
    {
        if (Kernel.ScopesSignals || Mode == FilterMode.Unsupervised)
        {
            return;
        }

        var rule = Mode == FilterMode.Supervised ? Supervise : [.. If(0, [OwnProcess, OwnGroup], Allow), .. NotPermitted];
        rules[SystemCall.Kill] = [.. If(0, [0], Allow), .. rule];
        rules[SystemCall.Tkill] = rules[SystemCall.Tgkill] = rules[SystemCall.RtSigQueueInfo] = rules[SystemCall.RtTgSigQueueInfo] = rule;
        rules[SystemCall.PidfdSendSignal] = Missing;
    }
}
