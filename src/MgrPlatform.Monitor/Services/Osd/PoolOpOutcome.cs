using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>What becomes of a request of librados.</summary>
internal static class PoolOpOutcome
{
    // Librados sends again what got no answer: what is as it is wanted is no error.
    public static CommandOutcome AlreadySo(bool isCommitted) =>
        isCommitted ? CommandOutcome.Reply(new CommandResult(0, default, "")) : Changed([]);

    public static CommandOutcome Changed(byte[] reply) => CommandOutcome.AfterCommit(new CommandResult(0, reply, ""));
}
