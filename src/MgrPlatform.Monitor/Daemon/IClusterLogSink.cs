using MgrPlatform.Configuration;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Files and the journal. The monitor's loop calls it, so nothing here may wait for long, or throw.</summary>
public interface IClusterLogSink
{
    void Follow(ConfigSnapshot config);

    void Write(LogEntry entry);

    /// <summary>Writes the buffered lines. The next line reopens its file.</summary>
    void Flush();
}
