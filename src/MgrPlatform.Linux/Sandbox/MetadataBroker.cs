using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using static MgrPlatform.Linux.Sandbox.MetadataCall;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>
/// Performs a <see cref="MetadataCall"/> for a module, if the module may write the file. The call itself never continues, because
/// another thread could replace its path or descriptor after the check.
/// </summary>
/// <param name="writable">Resolved now, before the module runs, as for its Landlock rules.</param>
public sealed unsafe class MetadataBroker(IEnumerable<string> writable)
{
    private const int NotPermitted = 1, TooBig = 7, InvalidArgument = 22;
    private const int MaxAttributeBytes = 64 * 1024, MicrosecondsPerSecond = 1_000_000;
    private const int Here = PinnedFile.CurrentDirectory;
    private const uint Unchanged = uint.MaxValue, SetIdBits = 0xC00;

    private readonly string[] _writable = [.. writable.Select(Resolve).OfType<string>()];

    public static MetadataBroker None { get; } = new([]);

    /// <returns>The errno for the caller, or 0.</returns>
    internal int Perform(MetadataCall call, CallingThread caller, ReadOnlySpan<ulong> arguments)
    {
        try
        {
            using var file = OpenTarget(call, caller, arguments);
            var path = file.ReadPath();
            Require(Array.Exists(_writable, granted => Posix.IsWithin(path, granted)));
            var values = arguments[(call.Takes == Target.DirectoryAndPath ? 2 : 1)..];
            Require(NeedsNoPrivilege(call, file.ReadStatus(), values));
            Apply(call, caller, file, values);
            return 0;
        }
        catch (Win32Exception error)
        {
            return error.NativeErrorCode;
        }
    }

    private static string? Resolve(string path)
    {
        try
        {
            using var file = PinnedFile.Open(Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(path)));
            return file.ReadPath();
        }
        catch (Win32Exception)
        {
            return null; // The module is reloaded when the path is created.
        }
    }

    private static PinnedFile OpenTarget(MetadataCall call, CallingThread caller, ReadOnlySpan<ulong> arguments)
    {
        if (call.Takes is Target.Path or Target.PathOfLink)
        {
            return caller.OpenPath(Here, caller.ReadString(arguments[0]), followsLink: call.Takes == Target.Path);
        }

        var descriptor = unchecked((int)arguments[0]);
        if (call.Takes == Target.Descriptor || (call.ChangesTimes && arguments[1] == 0))
        {
            return caller.OpenDescriptor(descriptor);
        }

        var flags = call.FlagsArgument is { } index ? unchecked((int)arguments[index]) : 0;
        Require((flags & ~(PinnedFile.NoFollow | PinnedFile.EmptyPath)) == 0, InvalidArgument);
        var path = caller.ReadString(arguments[1]);
        return path.Length == 0 && (flags & PinnedFile.EmptyPath) != 0
            ? caller.OpenDescriptor(descriptor)
            : caller.OpenPath(descriptor, path, followsLink: (flags & PinnedFile.NoFollow) == 0);
    }

    /// <summary>A manager that runs as root must not lend the module the capabilities that it has dropped.</summary>
    private static bool NeedsNoPrivilege(MetadataCall call, FileStatus file, ReadOnlySpan<ulong> values)
    {
        var (first, second) = unchecked(((uint)values[0], (uint)values[1]));
        var isOwner = file.User == Libc.EffectiveUser();
        return call.Changes switch
        {
            Change.Mode => isOwner && (file.IsDirectory || (first & SetIdBits) == 0),
            Change.Owner => isOwner && (first == Unchanged || first == file.User) && MayUseGroup(second, file),

            // Write permission is enough for some of these, and the kernel checks that for an unprivileged manager.
            _ => isOwner || !Environment.IsPrivilegedProcess || (call.ChangesTimes && values[0] == 0),
        };
    }

    private static bool MayUseGroup(uint group, FileStatus file) =>
        group == Unchanged || group == file.Group || group == Libc.EffectiveGroup() || !Environment.IsPrivilegedProcess;

    private static void Apply(MetadataCall call, CallingThread caller, PinnedFile file, ReadOnlySpan<ulong> values)
    {
        var times = call.ChangesTimes && values[0] != 0 ? ReadTimes(call.Changes, caller, values[0]) : [];
        var name = call.Changes is Change.SetAttribute or Change.RemoveAttribute ? ReadAttributeName(caller, values[0]) : [];
        var value = call.Changes is Change.SetAttribute ? ReadAttributeValue(caller, values[1], values[2]) : [];
        Require(caller.IsWaiting);
        var numbers = MemoryMarshal.Cast<ulong, nint>(values);
        fixed (void* path = file.ProcPath, timesAt = times, nameAt = name, valueAt = value)
        {
            var result = call.Changes switch
            {
                Change.Mode => Libc.Call(SystemCall.FchmodAt, Here, (nint)path, numbers[0]),
                Change.Owner => Libc.Call(SystemCall.FchownAt, Here, (nint)path, numbers[0], numbers[1]),
                Change.SetAttribute => Libc.Call(SystemCall.SetXattr, (nint)path, (nint)nameAt, (nint)valueAt, value.Length, numbers[3]),
                Change.RemoveAttribute => Libc.Call(SystemCall.RemoveXattr, (nint)path, (nint)nameAt),
                _ => Libc.Call(SystemCall.UtimensAt, Here, (nint)path, (nint)timesAt),
            };
            SandboxError.Check(result, "the change");
        }
    }

    /// <returns>The seconds and nanoseconds of the access time, then of the modification time.</returns>
    private static long[] ReadTimes(Change unit, CallingThread caller, ulong address)
    {
        var count = unit == Change.TimesInSeconds ? 2 : 4;
        var given = MemoryMarshal.Cast<byte, long>(caller.Read(address, count * sizeof(long)).AsSpan());
        return unit switch
        {
            Change.TimesInSeconds => [given[0], 0, given[1], 0],
            Change.TimesInMicroseconds => [given[0], ToNanoseconds(given[1]), given[2], ToNanoseconds(given[3])],
            _ => given.ToArray(),
        };
    }

    private static long ToNanoseconds(long microseconds)
    {
        Require(microseconds is >= 0 and < MicrosecondsPerSecond, InvalidArgument);
        return microseconds * 1000;
    }

    private static byte[] ReadAttributeName(CallingThread caller, ulong address)
    {
        var name = caller.ReadString(address);
        Require(name.Split('.')[0] is not ("security" or "trusted"));
        return PinnedFile.ToBytes(name);
    }

    private static byte[] ReadAttributeValue(CallingThread caller, ulong address, ulong length)
    {
        Require(length <= MaxAttributeBytes, TooBig);
        return caller.Read(address, (int)length);
    }

    private static void Require(bool condition, int errno = NotPermitted)
    {
        if (!condition)
        {
            throw new Win32Exception(errno);
        }
    }
}
