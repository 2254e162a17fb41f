using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Creates the outcomes of librados pool operations.</summary>
internal static class PoolOpOutcome
{
    // librados resends a request that got no reply, so a request that has already taken effect must succeed.
    public static readonly CommandOutcome NoChange = CommandOutcome.Reply(new CommandResult(0, default, ""));

    public static CommandOutcome Changed(byte[] reply) => CommandOutcome.AfterCommit(new CommandResult(0, reply, ""));
}
