using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Log;

/// <summary>Identifies a cluster log entry, so that a resent one is not stored twice.</summary>
internal readonly record struct LogLineId(ulong Sequence, EntityName Name, UTime Stamp, EntityInstance Rank)
{
    public static LogLineId Of(LogEntry entry) => new(entry.Sequence, entry.Name, entry.Stamp, entry.Rank);
}
