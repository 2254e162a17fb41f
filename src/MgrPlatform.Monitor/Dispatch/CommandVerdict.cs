using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>What is to be done with a command that has come.</summary>
internal abstract record CommandVerdict
{
    private CommandVerdict()
    {
    }

    /// <summary>It is refused, or was answered without any service.</summary>
    public sealed record Reply(CommandResult Result) : CommandVerdict;

    /// <summary>Run it here, when the state may be shown.</summary>
    public sealed record Read(MonitorCommand Command, CommandCall Call) : CommandVerdict;

    /// <summary>Run it at the leader.</summary>
    public sealed record Write(MonitorCommand Command, CommandCall Call, PaxosService Service) : CommandVerdict
    {
        /// <summary>A command that every OSD sends at each start, and that rarely changes anything.</summary>
        public bool IsOsdStartup => Command.RedundancyCheck is not null && Call.Session.Type == EntityType.Osd;
    }

    /// <summary>Hand it on to the active manager, which takes our word that the client may.</summary>
    public sealed record HandOn(CommandDeclaration Command) : CommandVerdict;
}
