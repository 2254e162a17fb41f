using System.ComponentModel;
using System.Runtime.InteropServices;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>Turns a failed system call of the sandbox into an exception that carries its errno.</summary>
internal static class SandboxError
{
    /// <summary>Returns a call's result, or throws for a negative one.</summary>
    public static int Check(long result, string what) => result >= 0 ? (int)result : throw Create(Marshal.GetLastPInvokeError(), what);

    public static Win32Exception Create(int errno, string what) =>
        new(errno, $"cannot set up the sandbox: {what} failed: {Marshal.GetPInvokeErrorMessage(errno)}");
}
