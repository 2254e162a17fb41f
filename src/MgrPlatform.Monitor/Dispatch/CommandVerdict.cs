using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>How an incoming command must be handled.</summary>
internal closed record CommandVerdict
{
    /// <summary>Reply at once: the command was rejected, or its result does not depend on committed state.</summary>
    public sealed record Reply(CommandResult Result) : CommandVerdict;

    /// <summary>Run the command on this monitor once its state is readable.</summary>
    public sealed record Read(MonitorCommand Command, CommandCall Call) : CommandVerdict;

    /// <summary>Run the command on the leader.</summary>
    public sealed record Write(MonitorCommand Command, CommandCall Call, PaxosService Service) : CommandVerdict
    {
        /// <summary>True for a command that every OSD sends at each start, and that rarely changes anything.</summary>
        public bool IsOsdStartup => Command.RedundancyCheck is not null && Call.Session.Type == EntityType.Osd;
    }

    /// <summary>Forward the command to the active manager, which relies on this monitor's check of the client's caps.</summary>
    public sealed record ForwardToManager(CommandDeclaration Command) : CommandVerdict;
}
