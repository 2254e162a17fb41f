using System.Net.Sockets;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>The address of a Unix socket. A path that is too long is reached through a descriptor of its directory.</summary>
public sealed class SocketPath : IDisposable
{
    /// <summary>The longest socket path that Linux allows.</summary>
    public const int MaximumBytes = 107;

    private readonly SafeFileHandle? _directory;
    private readonly string _path;

    public SocketPath(string path)
    {
        _path = path;
        if (!Fits && Libc.Open(Path.GetDirectoryName(path)!, Libc.PathOnly | Libc.CloseOnExec) is >= 0 and var descriptor)
        {
            _directory = new SafeFileHandle(descriptor, ownsHandle: true);
            _path = $"/proc/self/fd/{descriptor}/{Path.GetFileName(path)}";
        }
    }

    /// <summary>False if the file name itself is too long, or if the directory of a long path cannot be opened.</summary>
    public bool Fits => Encoding.UTF8.GetByteCount(_path) <= MaximumBytes;

    /// <summary>Valid until this object is disposed.</summary>
    /// <exception cref="ArgumentException">The path does not fit.</exception>
    public UnixDomainSocketEndPoint ToEndPoint() => new(_path);

    public void Dispose() => _directory?.Dispose();
}
