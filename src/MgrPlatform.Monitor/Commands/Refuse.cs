using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Commands;

/// <summary>A command's conditions, a line each. They come before its first change of pending state: that is not taken back.</summary>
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
