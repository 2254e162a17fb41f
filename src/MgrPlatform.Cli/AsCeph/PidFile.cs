using System.Text;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>Ceph's <c>pid_file</c>.</summary>
internal sealed class PidFile(FileStream file) : IDisposable
{
    /// <returns>Null if the path is empty.</returns>
    /// <exception cref="CommandLineException">A running mgrp or Ceph daemon holds the file.</exception>
    public static PidFile? Take(string path)
    {
        if (path.Length == 0)
        {
            return null;
        }

        var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        try
        {
            file.Lock(0, 0);
        }
        catch (IOException)
        {
            file.Dispose();
            throw new CommandLineException($"the daemon is already running; its PID is in {path}", ExitCode.Failure);
        }

        file.SetLength(0);
        file.Write(Encoding.ASCII.GetBytes($"{Environment.ProcessId}\n"));
        return new PidFile(file);
    }

    public void Dispose()
    {
        if (File.Exists(file.Name))
        {
            File.Delete(file.Name);
        }

        file.Dispose();
    }
}
