using MgrPlatform.Configuration;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Files and the journal. The monitor's loop calls it, so nothing here may wait for long, or throw.</summary>
public interface IClusterLogSink
{
    void Follow(ConfigSnapshot config);

    void Write(LogEntry entry);

    /// <summary>Writes out what waits; the next line opens its file anew.</summary>
    void Flush();
}
