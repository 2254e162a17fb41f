using System.ComponentModel;
using System.Globalization;
using System.Text;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>
/// The memory and files of a module's thread that waits in a supervised call. A failure throws a Win32Exception with the errno.
/// </summary>
/// <param name="isWaiting">False once the call was abandoned. The ID may then belong to another process.</param>
internal sealed unsafe class CallingThread(int id, Func<bool> isWaiting)
{
    private const int NotPermitted = 1, NotFound = 2, BadDescriptor = 9, BadAddress = 14, NameTooLong = 36;
    private const string OwnDescriptors = "/proc/self/fd/";

    public bool IsWaiting => isWaiting();

    public byte[] Read(ulong address, int length)
    {
        var bytes = new byte[length];
        return ReadSome(address, bytes) == length ? bytes : throw new Win32Exception(BadAddress);
    }

    /// <returns>One character for each byte.</returns>
    public string ReadString(ulong address)
    {
        Span<byte> buffer = stackalloc byte[PinnedFile.MaxPathBytes];
        var count = ReadSome(address, buffer);
        var length = buffer[..count].IndexOf((byte)0);
        return length >= 0
            ? Encoding.Latin1.GetString(buffer[..length])
            : throw new Win32Exception(count == buffer.Length ? NameTooLong : BadAddress);
    }

    /// <param name="descriptor">May be <see cref="PinnedFile.CurrentDirectory"/>.</param>
    public PinnedFile OpenDescriptor(int descriptor)
    {
        try
        {
            return PinnedFile.Open(descriptor == PinnedFile.CurrentDirectory ? $"/proc/{id}/cwd" : $"/proc/{id}/fd/{descriptor}");
        }
        catch (Win32Exception error) when (error.NativeErrorCode == NotFound)
        {
            throw new Win32Exception(BadDescriptor);
        }
    }

    public PinnedFile OpenPath(int directory, string path, bool followsLink)
    {
        // The C library implements lchmod with such a path.
        if (followsLink && path.StartsWith(OwnDescriptors, StringComparison.Ordinal)
            && int.TryParse(path.AsSpan(OwnDescriptors.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var descriptor))
        {
            return OpenDescriptor(descriptor);
        }

        using var start = path.StartsWith('/') ? null : OpenDescriptor(directory);
        using var found = PinnedFile.Open(path, followsLink, start);

        // Through /proc/PID/root, a path can lead into another mount namespace, where the same name is another file.
        var status = found.ReadStatus();
        using var local = PinnedFile.Open(found.ReadPath(), followsLink: false);
        return local.ReadStatus().IsSameFile(status) ? local.Duplicate() : throw new Win32Exception(NotPermitted);
    }

    /// <summary>Reads less at the end of a mapping. Container profiles that block process_vm_readv allow this file.</summary>
    private int ReadSome(ulong address, Span<byte> buffer)
    {
        var memory = Libc.Open($"/proc/{id}/mem", Libc.CloseOnExec);
        if (memory < 0)
        {
            throw new Win32Exception(NotPermitted);
        }

        fixed (byte* first = buffer)
        {
            var count = (int)Libc.Call(SystemCall.Pread, memory, (nint)first, buffer.Length, unchecked((nint)address));
            Libc.Close(memory);
            return Math.Max(count, 0);
        }
    }
}
