using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

/// <summary>A Linux system call by its numbers on x86-64 and arm64; -1 where the architecture does not have it.</summary>
public readonly record struct SystemCall(int X64, int Arm64)
{
    /// <summary>The first call that the filter does not know. Later ones fail with ENOSYS, as on an older kernel.</summary>
    public const int FirstUnknown = 463;

    public static readonly SystemCall Open = new(2, -1), OpenAt = new(257, 56), OpenAt2 = new(437, 437), Truncate = new(76, 45),
        Write = new(1, 64), Fcntl = new(72, 25), Ioctl = new(16, 29), UtimensAt = new(280, 88);

    public static readonly SystemCall Socket = new(41, 198), SocketPair = new(53, 199), Connect = new(42, 203), Listen = new(50, 201),
        SendTo = new(44, 206), SendMsg = new(46, 211), SendMmsg = new(307, 269), IoUringSetup = new(425, 425);

    public static readonly SystemCall CloneTask = new(56, 220), Clone3 = new(435, 435), Fork = new(57, -1), Vfork = new(58, -1),
        SetSid = new(112, 157), SetPgid = new(109, 154), GetTid = new(186, 178), PidfdOpen = new(434, 434);

    public static readonly SystemCall Kill = new(62, 129), Tkill = new(200, 130), Tgkill = new(234, 131), RtSigQueueInfo = new(129, 138),
        RtTgSigQueueInfo = new(297, 240), PidfdSendSignal = new(424, 424);

    public static readonly SystemCall Prlimit64 = new(302, 261), SetPriority = new(141, 140), IoprioSet = new(251, 30),
        SchedSetParam = new(142, 118), SchedSetScheduler = new(144, 119), SchedSetAffinity = new(203, 122), SchedSetAttr = new(314, 274);

    public static readonly SystemCall Prctl = new(157, 167), Seccomp = new(317, 277), CapGet = new(125, 90), CapSet = new(126, 91),
        LandlockCreateRuleset = new(444, 444), LandlockAddRule = new(445, 445), LandlockRestrictSelf = new(446, 446);

    public static readonly SystemCall FchmodAt = new(268, 53), FchownAt = new(260, 54), SetXattr = new(188, 5), RemoveXattr = new(197, 14),
        ReadLinkAt = new(267, 78), Pread = new(17, 67), RecvMsg = new(47, 212);

    public static readonly SystemCall TimerCreate = new(222, 107), TimerSetTime = new(223, 110), TimerDelete = new(226, 111);

    /// <summary>They reach other processes of the user, or parts of the kernel that no module needs.</summary>
    public static readonly SystemCall[] NeverAllowed =
    [
        new(101, 117), new(310, 270), new(311, 271), new(438, 438), // ptrace process_vm_readv process_vm_writev pidfd_getfd
        new(440, 440), new(312, 272), new(256, 238), new(279, 239), // process_madvise kcmp migrate_pages move_pages
        new(272, 97), new(308, 268), new(304, 265), new(103, 116), // unshare setns open_by_handle_at syslog
        new(250, 219), new(248, 217), new(249, 218), // keyctl add_key request_key
        new(321, 280), new(298, 241), new(323, 282), new(300, 262), // bpf perf_event_open userfaultfd fanotify_init
        new(29, 194), new(30, 196), new(31, 195), // shmget shmat shmctl
        new(64, 190), new(65, 193), new(66, 191), new(220, 192), // semget semop semctl semtimedop
        new(68, 186), new(69, 189), new(70, 188), new(71, 187), // msgget msgsnd msgrcv msgctl
        new(240, 180), new(241, 181), // mq_open mq_unlink
    ];

    public static bool AreKnown => RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64;

    /// <summary>The AUDIT_ARCH value under which these numbers are valid.</summary>
    public static uint AuditArchitecture => IsArm ? 0xC00000B7 : 0xC000003E;

    public int Number => IsArm ? Arm64 : X64;

    private static bool IsArm => RuntimeInformation.ProcessArchitecture == Architecture.Arm64;
}
