using System.Collections.Concurrent;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>Determines whether a process belongs to a module, of this manager or of another one that runs as the same user.</summary>
public static class ModuleProcesses
{
    private const int MaxAncestors = 1024;

    private static readonly ConcurrentDictionary<ProcessFamily, (string Name, bool IsTrusted)> Families = new();

    /// <summary>For <see cref="AdminSocketOptions.FindRefusal"/>: the socket gives its clients more than any manifest does.</summary>
    public static string? FindRefusal(AdminSocketPeer peer)
    {
        // Modules run as the daemon's user and in its PID namespace.
        if (peer.ProcessId <= 0 || peer.UserId != Posix.EffectiveUser || peer.ProcessId == Environment.ProcessId)
        {
            return null;
        }

        if (ProcessTable.Stat(peer.ProcessId) is not { } stat)
        {
            // Otherwise a module could connect from a child that exits at once, and keep the connection.
            return ProcessTable.Stat(Environment.ProcessId) is null ? null : "the process that connected has exited";
        }

        return FindOwner(peer.ProcessId, stat) is { } owner ? $"the process belongs to {owner}" : null;
    }

    /// <param name="isTrusted">It may use this manager's admin socket, as code inside the manager can.</param>
    internal static void Add(ProcessFamily family, string module, bool isTrusted) => Families[family] = (module, isTrusted);

    internal static void Remove(ProcessFamily family) => Families.TryRemove(family, out _);

    private static string? FindOwner(int processId, ProcessStat stat)
    {
        for (var level = 0; level < MaxAncestors && processId != Environment.ProcessId; level++)
        {
            foreach (var (family, module) in Families)
            {
                if (family.Root == stat.Session || family.Contains(processId, stat.Started))
                {
                    return module.IsTrusted ? null : $"module '{module.Name}'";
                }
            }

            // The mark finds modules in mgrp-shared and those of other managers.
            if (IsMarked(processId) || (level == 0 && IsMarked(stat.Session)))
            {
                return "a module";
            }

            if (stat.Parent <= 1 || ProcessTable.Stat(stat.Parent) is not { } parent)
            {
                break;
            }

            (processId, stat) = (stat.Parent, parent);
        }

        return null;
    }

    private static bool IsMarked(int processId) => ProcessTable.Variable(processId, ChildFamily.Mark) is not null;
}
