namespace MgrPlatform.Commands;

/// <summary>The Linux errno values that commands return.</summary>
public static class Errno
{
    public const int PermissionDenied = 1;     // EPERM
    public const int NotFound = 2;             // ENOENT
    public const int Interrupted = 4;          // EINTR
    public const int InputOutput = 5;          // EIO
    public const int TooLong = 7;              // E2BIG
    public const int TryAgain = 11;            // EAGAIN
    public const int AccessDenied = 13;        // EACCES
    public const int Busy = 16;                // EBUSY
    public const int Exists = 17;              // EEXIST
    public const int Invalid = 22;             // EINVAL
    public const int FileTooBig = 27;          // EFBIG
    public const int NoSpace = 28;             // ENOSPC
    public const int OutOfRange = 34;          // ERANGE
    public const int Deadlock = 35;            // EDEADLK
    public const int NotImplemented = 38;      // ENOSYS
    public const int NotEmpty = 39; // ENOTEMPTY
    public const int NotSupported = 95;        // EOPNOTSUPP
    public const int AddressInUse = 98;        // EADDRINUSE
    public const int AddressNotAvailable = 99; // EADDRNOTAVAIL
    public const int NoBufferSpace = 105;      // ENOBUFS
    public const int NotConnected = 107;       // ENOTCONN
    public const int TimedOut = 110;           // ETIMEDOUT
    public const int ConnectionRefused = 111;  // ECONNREFUSED
    public const int Stale = 116;              // ESTALE
    public const int Canceled = 125;           // ECANCELED

    /// <summary>Returns the C library's message for an errno, such as <c>Invalid argument</c>.</summary>
    public static string Text(int errno) => System.Runtime.InteropServices.Marshal.GetPInvokeErrorMessage(Math.Abs(errno));
}
