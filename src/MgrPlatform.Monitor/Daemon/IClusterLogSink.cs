using MgrPlatform.Configuration;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// Writes the cluster log to files and the journal. The monitor's loop calls it, so it must not block for long or throw.
/// </summary>
public interface IClusterLogSink
{
    void Follow(ConfigSnapshot config);

    void Write(LogEntry entry);

    /// <summary>Writes the buffered lines and closes the files. The next line reopens its file.</summary>
    void Flush();
}
