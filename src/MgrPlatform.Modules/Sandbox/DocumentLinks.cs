using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Modules.Sandbox.Kernel;

namespace MgrPlatform.Modules.Sandbox;

/// <summary>
/// A sandboxed module cannot read the directory of documents, which also holds other modules'. It gets a hard link in its run's
/// directory to each file that it requests. Thread-safe.
/// </summary>
/// <param name="documents">That directory.</param>
internal sealed class DocumentLinks(string documents, TimeProvider time)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(60);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _handedOut = [];

    /// <summary>Writes the members of a message from the manager, with a link in place of each document's path.</summary>
    public void WriteMembers(Utf8JsonWriter writer, JsonElement message, string runDirectory)
    {
        foreach (var member in message.EnumerateObject())
        {
            if (member is { Value.ValueKind: JsonValueKind.String, Name: "path" or "store_path" }
                && member.Value.GetString() is { } path && Path.GetDirectoryName(path) == documents)
            {
                writer.WriteString(member.Name, Link(path, runDirectory));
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
            foreach (var (link, _) in _handedOut.Where(entry => IsOld(entry.Key, entry.Value)).ToList())
            {
                _handedOut.Remove(link);
                try
                {
                    File.Delete(link);
                }
                catch (DirectoryNotFoundException)
                {
                    // The run has ended.
                }
            }
        }
    }

    // The files of large documents are deleted sooner than the others.
    private bool IsOld(string link, long handedOut) =>
        time.GetElapsedTime(handedOut) > Grace || !File.Exists(Path.Combine(documents, Path.GetFileName(link)));

    private string Link(string path, string runDirectory)
    {
        var link = Path.Combine(runDirectory, Path.GetFileName(path));
        var staged = link + ".new";
        lock (_lock)
        {
            // The counter table keeps its name, and a reader must always find one version of it.
            if (Libc.Link(path, staged) != 0)
            {
                throw new IOException($"cannot link {path} to {staged}: {Marshal.GetLastPInvokeErrorMessage()}");
            }

            File.Move(staged, link, overwrite: true);
            File.Delete(staged); // Renaming does nothing if both are the same file.
            _handedOut[link] = time.GetTimestamp();
        }

        return link;
    }
}
