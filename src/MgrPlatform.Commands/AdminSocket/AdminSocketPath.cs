using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using MgrPlatform.Linux;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>Creates a listening socket that only its owner can connect to, from the first moment on.</summary>
internal static class AdminSocketPath
{
    /// <exception cref="IOException">The path is too long, another daemon listens there, or it exists and is not a socket.</exception>
    internal static Socket Listen(string path, int backlog)
    {
        var full = Path.GetFullPath(path);
        var bytes = Encoding.UTF8.GetByteCount(full);
        using var address = new SocketPath(full);
        if (!address.Fits)
        {
            throw new IOException(
                $"the admin socket's path {full} is {bytes} bytes long and Linux allows {SocketPath.MaximumBytes}; choose a shorter path");
        }

        RefuseIfTaken(full, address);

        // Bind the socket in a private directory, restrict its mode, and only then move it into place. Other users can thus never
        // connect.
        var folder = Path.Combine(Path.GetDirectoryName(full)!, "." + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(2)));
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            // .NET deletes the bound path when the socket closes. The name is random, because its directory may be another by then.
            var inside = Path.Combine(folder, Path.GetRandomFileName());
            using var bound = new SocketPath(inside);
            socket.Bind(bound.ToEndPoint());
            File.SetUnixFileMode(inside, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            socket.Listen(backlog);
            File.Move(inside, full, overwrite: true); // Atomically replaces a stale socket.
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void RefuseIfTaken(string path, SocketPath address)
    {
        if (!File.Exists(path) && !Directory.Exists(path))
        {
            return;
        }

        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            probe.Connect(address.ToEndPoint());
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionRefused && !IsRegularFile(path))
        {
            return; // A stale socket: no process listens on it.
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionRefused)
        {
            throw new IOException($"{path} exists and is not a socket; remove it or choose another path", error);
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AccessDenied)
        {
            throw new IOException($"the admin socket {path} belongs to another user; remove it if that daemon has stopped", error);
        }
        catch (SocketException error) when (error.SocketErrorCode is not (SocketError.WouldBlock or SocketError.InProgress))
        {
            throw new IOException($"{path} cannot be used as admin socket: {error.Message}", error);
        }

        throw new IOException($"another daemon is listening on {path}; stop it first, or choose another path");
    }

    // A socket cannot be opened as a file (ENXIO), whatever its permissions.
    private static bool IsRegularFile(string path)
    {
        try
        {
            using var file = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            return true;
        }
        catch (UnauthorizedAccessException)
        {
            return true; // It belongs to another user, so do not replace it.
        }
        catch (IOException)
        {
            return false;
        }
    }
}
