using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Server;

/// <summary>The owner of a <see cref="DaemonServer"/>. Calls come from many connections at once.</summary>
public interface IDaemonServerOwner
{
    /// <summary>Handles the PG report of an OSD, identified by its ticket. The call is awaited and delays only that OSD.</summary>
    ValueTask OnPgStatsAsync(int osd, MPGStats report);

    void OnSchemaChanged(DaemonKey daemon);

    /// <param name="isTell">Sent to this daemon by name, not to whichever manager is active.</param>
    Task<CommandResult> ExecuteAsync(CommandRequest request, bool isTell, CancellationToken cancellationToken);
}
