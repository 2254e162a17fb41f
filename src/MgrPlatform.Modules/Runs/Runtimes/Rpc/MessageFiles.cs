using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Unicode;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Runner;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>The files that carry the large values of one run's messages (plugin-sdk/protocol, 1.2). Thread-safe.</summary>
internal sealed class MessageFiles : IDisposable
{
    /// <summary>How long a file stays for a runner that does not report when it has read it.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    private readonly string _memoryFolder;
    private readonly string _diskFolder;
    private readonly RpcLimits _limits;
    private readonly ConcurrentDictionary<string, Action> _unread = new(StringComparer.Ordinal);
    private readonly DataFolderMeter _meter;
    private volatile bool _isAccepted;

    /// <param name="memoryFolder">The run's directory, which the runner can only read.</param>
    /// <param name="diskFolder">For the runner's own files, and for those that do not fit in memory. It is created if possible.</param>
    public MessageFiles(string memoryFolder, string diskFolder, RpcLimits limits)
    {
        (_memoryFolder, _diskFolder, _limits) = (memoryFolder, diskFolder, limits);
        var exists = PrivateFolder.TryEnsure(Path.GetDirectoryName(diskFolder)!) && PrivateFolder.TryEnsure(diskFolder);
        RunnerFolder = exists ? diskFolder : null;

        // The host's own files have a limit of their own, and wait for as long as the runner is busy.
        var leftovers = new LeftoverMessages(limits);
        _meter = new DataFolderMeter(
            [diskFolder], (files, now) => leftovers.Count(files.Where(file => !_unread.ContainsKey(file.Path)), now));
    }

    /// <summary>Where the runner writes its files. Null if the disk was full or read-only when the run started.</summary>
    public string? RunnerFolder { get; }

    /// <summary>The runner has declared in <c>hello</c> that it reads files.</summary>
    public bool IsAccepted
    {
        get => _isAccepted;
        set => _isAccepted = value;
    }

    /// <summary>Writes a file for the runner, and returns its path.</summary>
    /// <param name="write">May be called twice.</param>
    /// <exception cref="IOException">There is no space for it.</exception>
    public string Write(int length, Action<Stream> write, Action onDeleted)
    {
        var name = $"message.{Guid.NewGuid():N}.json";
        var path = TryWriteInMemory(name, length, write) ?? WriteNew(Path.Combine(_diskFolder, name), write);
        _unread[path] = onDeleted;
        if (!IsAccepted)
        {
            _ = Task.Delay(Grace).ContinueWith(_ => Delete(path), TaskScheduler.Default);
        }

        LargeGarbage.Note(length);
        return path;
    }

    /// <summary>Deletes a file of <see cref="Write"/>. Any other path is ignored, because the runner supplies it.</summary>
    public void Delete(string path)
    {
        if (_unread.TryRemove(path, out var onDeleted))
        {
            StateFolder.RemoveLeftover(path);
            onDeleted();
        }
    }

    /// <summary>Reads and deletes a file that the runner has written.</summary>
    /// <exception cref="ModuleCallException">It is missing, too large or not JSON.</exception>
    public (JsonElement Value, int Length) Take(string path)
    {
        using var file = Open(path);
        try
        {
            var json = GC.AllocateUninitializedArray<byte>((int)Math.Min(file.Length, _limits.FileBytes));
            file.ReadExactly(json);
            LargeGarbage.Note(json.Length);
            return (Parse(json), json.Length);
        }
        catch (IOException error)
        {
            throw Unreadable(error);
        }
        catch (JsonException error)
        {
            throw new ModuleCallException(-Errno.Invalid, $"the file of a message is not JSON ({error.Message.Split('.')[0]})");
        }
        catch (OutOfMemoryException)
        {
            throw new ModuleCallException(-Errno.TooLong, "the manager has too little memory for this message; pass less data");
        }
    }

    /// <summary>Opens a file that the runner has written, and deletes its name.</summary>
    /// <exception cref="ModuleCallException">It is missing or too large.</exception>
    public FileStream Open(string path)
    {
        if (!IsRunnerFile(path))
        {
            throw new ModuleCallException(-Errno.Invalid, "the file of a message must be in the directory 'message_dir'");
        }

        try
        {
            var file = UntrustedFile.OpenRead(path);
            if (file.Length is var length && length > _limits.FileBytes)
            {
                file.Dispose();
                throw new ModuleCallException(
                    -Errno.TooLong, $"a message of {length} bytes is above the manager's limit of {_limits.FileBytes}; pass less data");
            }

            return file;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Unreadable(error);
        }
        finally
        {
            StateFolder.RemoveLeftover(path);
        }
    }

    /// <summary>Deletes a file that the runner has written, without reading it.</summary>
    public void Discard(string path)
    {
        if (IsRunnerFile(path))
        {
            StateFolder.RemoveLeftover(path);
        }
    }

    /// <summary>Measures what the runner has left in its directory, besides messages in transit. Only the host's loop calls it.</summary>
    /// <returns>The bytes, if a measurement has completed since the last call.</returns>
    public long? PollLeftovers(ProcessUsage? usage, TimeSpan now) => _meter.Poll(usage, now);

    /// <summary>The owner of the run's directory removes the files in it.</summary>
    public void Dispose() => StateFolder.RemoveLeftover(_diskFolder);

    private static ModuleCallException Unreadable(Exception error) =>
        new(-Errno.InputOutput, $"the manager cannot read the file of a message: {error.Message}");

    /// <summary>It never opens an existing name, which a sandboxed runner could have made a link to one of the host's files.</summary>
    private static string WriteNew(string path, Action<Stream> write)
    {
        var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        try
        {
            write(file);
            return path;
        }
        catch
        {
            File.Delete(path);
            throw;
        }
        finally
        {
            file.Dispose();
        }
    }

    private bool IsRunnerFile(string path) => RunnerFolder is not null && Path.GetDirectoryName(path) == RunnerFolder
        && Path.GetFileName(path) is not ("" or "." or "..") && !path.Contains('\0', StringComparison.Ordinal);

    /// <summary>Leaves half of the free space to the documents. A container's /dev/shm has only 64 MiB by default.</summary>
    private string? TryWriteInMemory(string name, int length, Action<Stream> write)
    {
        try
        {
            var hasRoom = length < new DriveInfo(_memoryFolder).AvailableFreeSpace / 2;
            return hasRoom ? WriteNew(Path.Combine(_memoryFolder, name), write) : null;
        }
        catch (IOException error) when (Posix.IsDiskFull(error))
        {
            return null;
        }
    }

    private JsonElement Parse(byte[] json)
    {
        if (!Utf8.IsValid(json))
        {
            throw new JsonException("it is not UTF-8");
        }

        // The value is one level below the message, and has the same depth limit as within a line.
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = DeepMessage.MaxDepth + 1 });
        for (var tokens = 1; reader.Read(); tokens++)
        {
            if (tokens > _limits.FileTokens)
            {
                throw new ModuleCallException(
                    -Errno.TooLong, $"a message has more than {_limits.FileTokens} JSON tokens; pass less data, or pass it as text");
            }

            if (reader is { CurrentDepth: >= DeepMessage.MaxDepth - 1, TokenType: JsonTokenType.StartObject or JsonTokenType.StartArray })
            {
                throw new ModuleCallException(-Errno.Invalid, DeepMessage.Problem);
            }
        }

        LoneSurrogates.Replace(json);
        return LargeJson.Parse(json).RootElement; // It is not disposed, because the value outlives this call.
    }
}
