namespace MgrPlatform.Cli.Snapshots;

/// <summary>
/// The file that <c>-o</c> names. It is opened before the cluster is read, so that a bad path fails at once, but an existing file is
/// changed only when the new content is complete.
/// </summary>
internal sealed class SnapshotOutput : IDisposable
{
    public const string StandardOutput = "-";

    private readonly string _path;
    private readonly Stream _stream;
    private bool _deleteOnDispose;

    /// <exception cref="CommandLineException">It cannot be opened.</exception>
    public SnapshotOutput(string path)
    {
        _path = path;
        if (path == StandardOutput)
        {
            _stream = Console.IsOutputRedirected
                ? Console.OpenStandardOutput()
                : throw new CommandLineException("a snapshot is binary data; redirect standard output, or name a file with -o");
            return;
        }

        try
        {
            _deleteOnDispose = !Path.Exists(path);
            _stream = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw CannotWrite(error);
        }
    }

    /// <exception cref="CommandLineException">The write fails, for example because the disk is full.</exception>
    public void Write(MemoryStream content)
    {
        try
        {
            content.WriteTo(_stream);
            if (_stream.CanSeek && _stream.Length > content.Length)
            {
                _stream.SetLength(content.Length);
            }

            _deleteOnDispose = false;
        }
        catch (IOException error)
        {
            throw CannotWrite(error);
        }
    }

    public void Dispose()
    {
        _stream.Dispose();
        if (_deleteOnDispose)
        {
            File.Delete(_path);
        }
    }

    private CommandLineException CannotWrite(Exception error)
    {
        var reason = error switch
        {
            _ when Directory.Exists(_path) => "it is a directory",
            ArgumentException => "it is not a file name",
            DirectoryNotFoundException => "its directory does not exist",
            UnauthorizedAccessException => "permission denied",
            _ => error.Message,
        };
        return new CommandLineException($"cannot write '{_path}': {reason}", ExitCode.Failure);
    }
}
