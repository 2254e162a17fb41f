using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>Changes this process's program, descriptors and thread names.</summary>
public static class CurrentProcess
{
    private const int SetName = 15; // PR_SET_NAME
    private const int DuplicateCloseOnExec = 1030; // F_DUPFD_CLOEXEC
    private const int FirstFreeDescriptor = 3;

    /// <summary>Replaces the program, and returns only if that fails.</summary>
    /// <param name="arguments">The first one is the program's name.</param>
    /// <returns>The error message.</returns>
    public static string Exec(string path, string[] arguments)
    {
        _ = Libc.Execute(path, [.. arguments, null]);
        return Marshal.GetLastPInvokeErrorMessage();
    }

    /// <summary>Returns a copy of a descriptor that is not a standard stream, and that child processes do not inherit.</summary>
    public static SafeFileHandle DuplicateDescriptor(int descriptor)
    {
        using var original = new SafeFileHandle(descriptor, ownsHandle: false);
        return new SafeFileHandle(Libc.ControlFile(original, DuplicateCloseOnExec, FirstFreeDescriptor), ownsHandle: true);
    }

    /// <summary>Makes a descriptor refer to the same file as another one.</summary>
    public static void Redirect(int descriptor, int to) => _ = Libc.Duplicate(to, descriptor);

    /// <summary>Sets the calling thread's name in /proc. The kernel keeps the first 15 bytes.</summary>
    public static unsafe void NameThread(string name)
    {
        fixed (byte* text = Encoding.UTF8.GetBytes(name + '\0'))
        {
            _ = Libc.ControlProcess(SetName, (nint)text);
        }
    }
}
