using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Health;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>The commands that have been waiting at one monitor for <c>mon_op_complaint_time</c> or longer.</summary>
internal readonly record struct SlowOperations(long Count, long OldestSeconds)
{
    public static SlowOperations Of(MonitorContext monitor)
    {
        var limit = monitor.Config.Get(MonitorKeys.ComplaintTime).TotalSeconds;
        var now = monitor.Now.ToTimeSpan();
        var ages = monitor.Activity.Open.Select(operation => (now - operation.StartedAt.ToTimeSpan()).TotalSeconds)
            .TakeWhile(age => age >= limit)
            .ToList();
        return new SlowOperations(ages.Count, (long)ages.FirstOrDefault());
    }

    /// <returns>The <c>SLOW_OPS</c> check, or null if no monitor has slow ops.</returns>
    public static HealthCheck? Check(IReadOnlyDictionary<string, MemberReport> members)
    {
        var slow = members.Where(static member => member.Value.Slow.Count > 0)
            .Select(static member => (Name: $"mon.{member.Key}", member.Value.Slow.Count, member.Value.Slow.OldestSeconds))
            .ToList();
        if (slow.Count == 0)
        {
            return null;
        }

        var count = slow.Sum(static member => member.Count);
        var who = slow is [var only]
            ? $"{only.Name} has slow ops"
            : $"daemons [{string.Join(',', slow.Select(static member => member.Name))}] have slow ops.";
        return new HealthCheck(
            HealthSeverity.Warning,
            $"{count} slow ops, oldest one blocked for {slow.Max(static member => member.OldestSeconds)} sec, {who}",
            [.. slow.Select(static member => $"{member.Name} has {member.Count} slow ops; 'ceph tell {member.Name} ops' lists them")],
            count);
    }
}
