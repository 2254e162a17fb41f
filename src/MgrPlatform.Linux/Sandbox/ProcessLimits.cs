namespace MgrPlatform.Linux.Sandbox;

/// <summary>The resource limits and Linux capabilities of a confined process.</summary>
public static unsafe class ProcessLimits
{
    /// <summary>
    /// CAP_DAC_OVERRIDE and CAP_NET_BIND_SERVICE, if the manager has them, so that a granted file or port works as it does for the manager.
    /// </summary>
    public const uint KeptCapabilities = (1 << 1) | (1 << 10);

    private const int CoreFileSize = 4, OpenFiles = 7;
    private const ulong MaxOpenFiles = 65536;

    /// <summary>Each is the soft and the hard limit. Limits on memory or processes would kill node and .NET at their start.</summary>
    public static (int Resource, ulong Limit)[] Limits { get; } =
        [(CoreFileSize, 0), (OpenFiles, Math.Min(MaxOpenFiles, HardLimit(OpenFiles)))];

    public static void Apply(int processId)
    {
        var pair = stackalloc ulong[2];
        foreach (var (resource, limit) in Limits)
        {
            pair[0] = pair[1] = limit;
            SandboxError.Check(Libc.Call(SystemCall.Prlimit64, processId, resource, (nint)pair), "prlimit");
        }
    }

    private static ulong HardLimit(int resource)
    {
        var pair = stackalloc ulong[2];
        SandboxError.Check(Libc.Call(SystemCall.Prlimit64, 0, resource, 0, (nint)pair), "prlimit");
        return pair[1];
    }
}
