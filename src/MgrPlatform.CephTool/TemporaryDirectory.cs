namespace MgrPlatform.CephTool;

/// <summary>Creates the private temporary directory of a subcommand.</summary>
public static class TemporaryDirectory
{
    /// <exception cref="CommandLineException">The directory cannot be created.</exception>
    public static DirectoryInfo Create(string prefix)
    {
        try
        {
            return Directory.CreateTempSubdirectory(prefix);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The exception's message names neither the directory nor TMPDIR.
            var parent = Path.TrimEndingDirectorySeparator(Path.GetTempPath());
            var reason = Directory.Exists(parent) ? error.Message.TrimEnd('.') : "it does not exist";
            throw new CommandLineException(
                $"cannot create a temporary directory in {parent}: {reason}; set TMPDIR to a writable directory", ExitCode.Failure);
        }
    }
}
