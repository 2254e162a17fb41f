using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>
/// A sandboxed module cannot read the directory of documents, which also holds other modules'. It gets a hard link in its run's
/// directory to each file that it requests. Thread-safe.
/// </summary>
/// <param name="documents">That directory.</param>
/// <param name="onDisk">The directory of the documents that do not fit in memory. Their links must be on the same file system.</param>
internal sealed class DocumentLinks(string documents, string onDisk, TimeProvider time)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(60);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (string Source, long Time)> _handedOut = [];
    private readonly HashSet<string> _runDirectories = [];

    /// <summary>
    /// Creates a run's directory for links on disk. It must exist before the sandbox is set up, and is removed with the run directory.
    /// </summary>
    public string CreateDiskFolder(string runDirectory)
    {
        lock (_lock)
        {
            // Without the directory, the module can still run, and read the documents that fit in memory.
            if (PrivateFolder.TryEnsure(onDisk) && PrivateFolder.TryEnsure(DiskFolderOf(runDirectory)))
            {
                _runDirectories.Add(runDirectory);
            }

            return DiskFolderOf(runDirectory);
        }
    }

    /// <summary>Writes the members of a message from the manager, with a link in place of each document's path.</summary>
    public void WriteMembers(Utf8JsonWriter writer, JsonElement message, string runDirectory)
    {
        foreach (var member in message.EnumerateObject())
        {
            if (member is { Value.ValueKind: JsonValueKind.String, Name: "path" }
                && member.Value.GetString() is { } path && FindLinkFolder(path, runDirectory) is { } folder)
            {
                writer.WriteString(member.Name, Link(path, folder));
            }
            else
            {
                member.WriteTo(writer);
            }
        }
    }

    /// <summary>A link keeps its file in memory, so it is removed as soon as the module has had time to open it.</summary>
    public void RemoveOld()
    {
        lock (_lock)
        {
            foreach (var (link, _) in _handedOut.Where(entry => IsOld(entry.Value.Source, entry.Value.Time)).ToList())
            {
                _handedOut.Remove(link);
                StateFolder.RemoveLeftover(link);
            }

            foreach (var ended in _runDirectories.Where(static directory => !Directory.Exists(directory)).ToList())
            {
                _runDirectories.Remove(ended);
                StateFolder.RemoveLeftover(DiskFolderOf(ended));
            }
        }
    }

    // The files of large documents are deleted sooner than the others.
    private bool IsOld(string source, long handedOut) => time.GetElapsedTime(handedOut) > Grace || !File.Exists(source);

    private string DiskFolderOf(string runDirectory) => Path.Combine(onDisk, Path.GetFileName(runDirectory));

    /// <summary>Null if the path is not a document's.</summary>
    private string? FindLinkFolder(string path, string runDirectory)
    {
        var source = Path.GetDirectoryName(path);
        if (source == onDisk)
        {
            return DiskFolderOf(runDirectory);
        }

        return source == documents ? runDirectory : null;
    }

    private string Link(string path, string folder)
    {
        var link = Path.Combine(folder, Path.GetFileName(path));
        var staged = link + ".new";
        lock (_lock)
        {
            // The counter table keeps its name, and a reader must always find one version of it.
            if (!Posix.TryLink(path, staged))
            {
                throw new IOException($"cannot link {path} to {staged}: {Marshal.GetLastPInvokeErrorMessage()}");
            }

            File.Move(staged, link, overwrite: true);
            File.Delete(staged); // Renaming does nothing if both are the same file.
            _handedOut[link] = (path, time.GetTimestamp());
        }

        return link;
    }
}
