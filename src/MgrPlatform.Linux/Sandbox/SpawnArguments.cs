using System.Globalization;
using System.Runtime.InteropServices;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>The arguments of <c>posix_spawn</c> in native memory, for a process in a session of its own.</summary>
public sealed unsafe class SpawnArguments : IDisposable
{
    private const int StructureSize = 1024; // Both are opaque, and smaller in every C library.
    private const short ResetSignalMask = 0x08, NewSession = 0x80;
    private const int GetDescriptorFlags = 1;

    // .NET opens everything with close-on-exec, so these come from whatever started the manager.
    private static readonly Lazy<int[]> Inherited = new(FindInherited);

    private readonly List<nint> _allocated = [];

    /// <param name="standardStreams">The descriptors that become 0, 1 and 2.</param>
    public SpawnArguments(IEnumerable<string> command, IEnumerable<string> environment, int[] standardStreams)
    {
        Command = Strings([.. command]);
        Environment = Strings([.. environment]);
        Attributes = Allocate(StructureSize);
        Actions = Allocate(StructureSize);
        var error = Libc.InitActions(Actions);
        error |= Libc.InitAttributes(Attributes);
        error |= Libc.SetFlags(Attributes, ResetSignalMask | NewSession);
        for (var number = 0; number < standardStreams.Length; number++)
        {
            error |= Libc.AddDuplicate(Actions, standardStreams[number], number);
        }

        foreach (var descriptor in Inherited.Value)
        {
            error |= Libc.AddClose(Actions, descriptor);
        }

        if (error != 0)
        {
            Dispose();
            throw SandboxError.Create(error, "preparing posix_spawn");
        }
    }

    internal nint* Command { get; }

    internal nint* Environment { get; }

    internal void* Attributes { get; }

    internal void* Actions { get; }

    public void Dispose()
    {
        Libc.DestroyActions(Actions);
        _allocated.ForEach(Marshal.FreeCoTaskMem);
    }

    private static int[] FindInherited() =>
    [
        .. Directory.GetFileSystemEntries("/proc/self/fd")
            .Select(static path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture))
            .Where(static descriptor => descriptor > 2 && Libc.Call(SystemCall.Fcntl, descriptor, GetDescriptorFlags) == 0),
    ];

    private void* Allocate(int size)
    {
        _allocated.Add(Marshal.AllocCoTaskMem(size));
        NativeMemory.Clear((void*)_allocated[^1], (nuint)size);
        return (void*)_allocated[^1];
    }

    private nint* Strings(string[] texts)
    {
        var list = (nint*)Allocate((texts.Length + 1) * sizeof(nint));
        for (var index = 0; index < texts.Length; index++)
        {
            list[index] = Marshal.StringToCoTaskMemUTF8(texts[index]);
            _allocated.Add(list[index]);
        }

        return list;
    }
}
