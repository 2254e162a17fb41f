using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Log;

/// <summary>Identifies a line of the cluster log when its sender repeats it.</summary>
internal readonly record struct LogLineId(ulong Sequence, EntityName Name, UTime Stamp, EntityInstance Rank)
{
    public static LogLineId Of(LogEntry entry) => new(entry.Sequence, entry.Name, entry.Stamp, entry.Rank);
}
