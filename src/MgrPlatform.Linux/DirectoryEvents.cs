using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>Finds out with one system call whether anything has changed in the watched directories (inotify). Thread-safe.</summary>
public sealed class DirectoryEvents : IDisposable
{
    /// <summary>IN_MODIFY, IN_ATTRIB, IN_CLOSE_WRITE, IN_MOVE, IN_CREATE, IN_DELETE, IN_DELETE_SELF and IN_MOVE_SELF.</summary>
    private const uint AnyChange = 0xFCE;

    private const int StatfsLength = 256;
    private const int MaxReads = 64;

    /// <summary>ext4, XFS, Btrfs, ZFS, tmpfs and overlayfs. A network file system does not report what other machines write.</summary>
    private static readonly uint[] LocalFileSystems = [0xEF53, 0x58465342, 0x9123683E, 0x2FC12FC1, 0x01021994, 0x794C7630];

    /// <summary>Copying a large tree must not keep a CPU busy with its events.</summary>
    private static readonly TimeSpan ReadPause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly SafeFileHandle _queue = new(Libc.CreateInotify(Libc.NonBlocking | Libc.CloseOnExec), ownsHandle: true);
    private long _version;

    /// <summary>All hosts of a process share it, because a user can have only 128 inotify instances by default.</summary>
    public static DirectoryEvents Shared { get; } = StartShared();

    /// <summary>Raised on any thread when <see cref="ReadVersion"/> finds events. The shared instance has a thread for that.</summary>
    public event Action? Changed;

    /// <summary>Watches a file, or a directory and its direct entries, until it is deleted. Links are followed.</summary>
    /// <returns>False if its changes will not be reported.</returns>
    public bool TryWatch(string path)
    {
        var bytes = Encoding.UTF8.GetBytes(path + '\0');
        Span<byte> status = stackalloc byte[StatfsLength];
        return Libc.Statfs(bytes, status) == 0
            && LocalFileSystems.Contains(MemoryMarshal.Read<uint>(status))
            && Libc.AddWatch(_queue, bytes, AnyChange) >= 0;
    }

    /// <summary>A number that grows with every change. An overflow of the kernel's queue counts as a change.</summary>
    public long ReadVersion()
    {
        Span<byte> events = stackalloc byte[4096];
        lock (_lock)
        {
            for (var reads = 0; reads < MaxReads && Libc.Read(_queue, events) > 0; reads++)
            {
                _version++;
                Changed?.Invoke();
            }

            return _version;
        }
    }

    public void Dispose() => _queue.Dispose();

    private static DirectoryEvents StartShared()
    {
        var events = new DirectoryEvents();
        new Thread(events.Follow) { IsBackground = true, Name = "File events" }.UnsafeStart();
        return events;
    }

    private unsafe void Follow()
    {
        while (!_queue.IsInvalid)
        {
            var entry = new Libc.PollEntry((int)_queue.DangerousGetHandle());
            _ = Libc.Poll(&entry, 1, -1);
            ReadVersion();
            Thread.Sleep(ReadPause);
        }
    }
}
