using System.Globalization;
using System.Text;

namespace MgrPlatform.Modules.Runs.Logs;

/// <summary>
/// The files of modules that have <c>log_to_file</c> on, as Ceph names them; each is rotated once, so that it is bounded.
/// </summary>
internal sealed class ModuleLogFiles(string? folder, string managerId) : IDisposable
{
    private const long MaxFileSize = 32L * 1024 * 1024;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, StreamWriter> _writers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _missing = new(StringComparer.Ordinal); // Lines that a file has not taken.

    public void Write(string module, ModuleLogLine line)
    {
        if (folder is null)
        {
            return;
        }

        lock (_lock)
        {
            try
            {
                var writer = Open(module);
                var lost = _missing.GetValueOrDefault(module);
                writer.WriteLine(lost == 0 ? line.ToString() : string.Create(
                    CultureInfo.InvariantCulture, $"\n({lost} lines are missing here: they could not be written)\n{line}"));
                _missing.Remove(module);
                if (writer.BaseStream.Length > MaxFileSize)
                {
                    writer.Dispose();
                    _writers.Remove(module);
                    File.Move(PathOf(module), PathOf(module) + ".1", overwrite: true);
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // A full disk or another user's folder must not stop the module; the manager's log has the line too.
                _missing[module] = _missing.GetValueOrDefault(module) + 1;
                if (_writers.Remove(module, out var broken))
                {
                    Close(broken);
                }
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var writer in _writers.Values)
            {
                Close(writer); // Each line was flushed when it was written.
            }

            _writers.Clear();
        }
    }

    /// <summary>Without a last try to write what is left.</summary>
    private static void Close(StreamWriter broken)
    {
        try
        {
            broken.BaseStream.Dispose();
        }
        catch (IOException)
        {
            // It is closed anyway.
        }
    }

    private StreamWriter Open(string module)
    {
        if (!_writers.TryGetValue(module, out var writer))
        {
            Directory.CreateDirectory(folder!);
            var stream = new FileStream(PathOf(module), new FileStreamOptions
            {
                Mode = FileMode.Append,
                Access = FileAccess.Write,
                Share = FileShare.ReadWrite | FileShare.Delete,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
            writer = new StreamWriter(stream, new UTF8Encoding(false)) { AutoFlush = true };
            _writers[module] = writer;
        }

        return writer;
    }

    private string PathOf(string module) =>
        Path.Combine(folder!, string.Create(CultureInfo.InvariantCulture, $"mgr.{managerId}.{module}.log"));
}
