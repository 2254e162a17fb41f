using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

/// <summary>Memory outside the managed heap. Its owner calls <see cref="Free"/> once, and uses no span of it afterwards.</summary>
public readonly struct NativeBlock
{
    private readonly nint _address;
    private readonly int _length;

    private NativeBlock(int length)
    {
        _address = Marshal.AllocHGlobal(length);
        _length = length;
    }

    public unsafe Span<byte> Span => new((void*)_address, _length);

    public static NativeBlock Allocate(int length) => new(length);

    public void Free()
    {
        MemoryPages.Discard(Span); // The C library may keep a freed block.
        Marshal.FreeHGlobal(_address);
    }
}
