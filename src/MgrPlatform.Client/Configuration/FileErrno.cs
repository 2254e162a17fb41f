using MgrPlatform.Commands;

namespace MgrPlatform.Client.Configuration;

/// <summary>Maps an exception from reading a file to an errno.</summary>
internal static class FileErrno
{
    public static int Of(Exception error) => error switch
    {
        FileNotFoundException or DirectoryNotFoundException => Errno.NotFound,
        UnauthorizedAccessException => Errno.AccessDenied,
        _ => Errno.InputOutput,
    };
}
