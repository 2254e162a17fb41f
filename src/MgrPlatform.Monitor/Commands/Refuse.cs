using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Commands;

/// <summary>
/// Checks a command's preconditions. All checks must precede the first change of pending state, because a failed command does not
/// roll that back.
/// </summary>
internal static class Refuse
{
    public static void If([DoesNotReturnIf(true)] bool isWrong, int errno, string reason)
    {
        if (isWrong)
        {
            throw new CommandException(errno, reason);
        }
    }
}
