using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Client.Managers;

/// <summary>Supplies a daemon's reports to its manager. It is called from the client's loop and must not block.</summary>
public interface IManagerReporter
{
    /// <summary>Returns the message that identifies the daemon at the start of each session.</summary>
    MMgrOpen Introduce();

    /// <summary>Returns the daemon's current state.</summary>
    /// <param name="wanted">The manager's reporting settings. The caller removes the counters below its threshold.</param>
    DaemonReport Collect(MMgrConfigure wanted);
}
