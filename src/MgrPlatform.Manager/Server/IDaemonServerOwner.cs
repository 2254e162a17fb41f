using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Server;

/// <summary>The owner of a <see cref="DaemonServer"/>. Calls come from many connections at once.</summary>
public interface IDaemonServerOwner
{
    /// <summary>Handles the PG report of an OSD, identified by its ticket.</summary>
    /// <param name="front">An encoded <see cref="MPGStats"/>.</param>
    /// <exception cref="Wire.Encoding.WireFormatException">The report is malformed. The server closes the connection.</exception>
    void OnPgStats(int osd, ReadOnlySpan<byte> front, ushort version);

    void OnSchemaChanged(DaemonKey daemon);

    /// <param name="isTell">Sent to this daemon by name, not to whichever manager is active.</param>
    Task<CommandResult> ExecuteAsync(CommandRequest request, bool isTell, CancellationToken cancellationToken);
}
