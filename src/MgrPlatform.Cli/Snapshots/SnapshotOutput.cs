namespace MgrPlatform.Cli.Snapshots;

/// <summary>The file that <c>-o</c> names, or standard output.</summary>
internal sealed class SnapshotOutput : IDisposable
{
    public const string StandardOutput = "-";

    private readonly OutputFile? _file;

    /// <exception cref="CommandLineException">It cannot be written.</exception>
    public SnapshotOutput(string path)
    {
        if (path == StandardOutput && !Console.IsOutputRedirected)
        {
            throw new CommandLineException("a snapshot is binary data; redirect standard output, or name a file with -o");
        }

        _file = path == StandardOutput ? null : new OutputFile(path);
    }

    /// <exception cref="CommandLineException">The write fails, for example because the disk is full.</exception>
    public void Write(MemoryStream content)
    {
        if (_file is not null)
        {
            _file.Write(content.GetBuffer().AsMemory(0, (int)content.Length));
            return;
        }

        try
        {
            using var stdout = Console.OpenStandardOutput();
            content.WriteTo(stdout);
        }
        catch (IOException error)
        {
            throw new CommandLineException($"cannot write to standard output: {error.Message}", ExitCode.Failure);
        }
    }

    public void Dispose() => _file?.Dispose();
}
