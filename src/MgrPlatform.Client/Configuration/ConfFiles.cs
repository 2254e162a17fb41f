using MgrPlatform.Commands;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Client.Configuration;

/// <summary>
/// Converts errors in reading or parsing a ceph.conf or keyring to a <see cref="ClientException"/> that names the file.
/// </summary>
internal static class ConfFiles
{
    public static string Read(string kind, string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new ClientException(FileErrno.Of(error), $"cannot read the {kind} {path}: {error.Message}", error);
        }
    }

    public static T Parse<T>(string path, Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (ConfFormatException error)
        {
            throw new ClientException(Errno.Invalid, $"{path}, {error.Message}", error);
        }
    }
}
