using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Runtimes.Sampling;

/// <summary>Which profiles a run can provide, and how much memory they may take. A refusal is a <see cref="CommandException"/>.</summary>
internal static class ProfileRules
{
    private const string NeedsChild = "set \"isolation\": \"child\" in plugin.json";
    private const long MaxBudgetBytes = 256L << 20;

    public static RunSampler SamplerOf(IRunner runner, ProfileKind kind)
    {
        var problem = runner switch
        {
            { Engine: "" } => "only Python, .NET and JavaScript modules have a profiler",
            { Engine: "jint" } when kind == ProfileKind.Memory =>
                "Jint cannot attribute memory to code; set \"engine\": \"node\" in plugin.json, or see the total in 'ceph module ls'",
            { Engine: not "jint", IsShared: true } => $"it shares its process with other modules; {NeedsChild}",
            { Engine: not "jint", ProcessId: null } => $"it runs inside the manager; {NeedsChild}",
            { Sampler: null } => "it runs under a debugger, or its profiler could not be set up",
            _ => null,
        };
        return problem is null ? runner.Sampler! : throw new CommandException(Errno.NotSupported, problem);
    }

    /// <summary>
    /// The multiple of its memory limit that a run may use now. Python cannot stop tracing inside a native call, and the traces of that
    /// call's objects take about twice as much memory as the objects.
    /// </summary>
    public static int MemoryFactor(IRunner runner) => runner is { Engine: "python", Sampler.Slowdown: ProfileKind.Memory } ? 3 : 1;

    /// <summary>Half of the memory that is left before the module would be killed. The module itself may need the other half.</summary>
    /// <param name="cgroup">Null if the host has no memory limit.</param>
    public static long MemoryBudget(IRunner runner, ProfileKind kind, string module, long usedBytes, int limitMib, CgroupMemory? cgroup)
    {
        long neededMib = kind switch
        {
            ProfileKind.Stacks => runner.Engine is "dotnet" or "node" ? 16 : 0,
            ProfileKind.Cpu => 32,
            _ => 64,
        };
        var ownBytes = runner.HasOwnLimits ? Math.Max(0, ((long)limitMib << 20) - usedBytes) : long.MaxValue;
        if (ownBytes >> 20 < neededMib)
        {
            throw new CommandException(
                Errno.TryAgain,
                $"it uses {usedBytes >> 20} of its {limitMib} MiB of memory, and the profiler needs {neededMib} MiB; "
                    + $"'ceph config set mgr mgr/{module}/memory_mib N' raises the limit");
        }

        var cgroupBytes = Math.Max(0, cgroup?.MarginBytes ?? long.MaxValue);
        return cgroupBytes >> 20 >= neededMib
            ? Math.Min(MaxBudgetBytes, Math.Min(ownBytes, cgroupBytes) / 2)
            : throw new CommandException(
                Errno.TryAgain, $"its cgroup has only {cgroupBytes >> 20} MiB of memory to spare, and the profiler needs {neededMib} MiB");
    }
}
