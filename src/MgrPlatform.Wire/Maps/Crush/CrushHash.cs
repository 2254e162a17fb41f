using System.Numerics;
using System.Runtime.CompilerServices;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>CRUSH's hash function rjenkins1, for up to four numbers.</summary>
internal static class CrushHash
{
    /// <summary>The number of IDs that <see cref="WideKernel"/> hashes at once.</summary>
    public const int WideLanes = 8;

    private const uint Seed = 1315423911;
    private const uint FirstFiller = 231232;
    private const uint SecondFiller = 1232;

    /// <summary>
    /// A faster hash for builds in which <see cref="Vector{T}"/> is narrower than the CPU's vectors, as with NativeAOT on x86-64.
    /// The executable sets it once, when it starts.
    /// </summary>
    public static CrushHashKernel? WideKernel { get; set; }

    public static uint Of(uint a, uint b)
    {
        var hash = Seed ^ a ^ b;
        var (x, y) = (FirstFiller, SecondFiller);
        Mix(ref a, ref b, ref hash);
        Mix(ref x, ref a, ref hash);
        Mix(ref b, ref y, ref hash);
        return hash;
    }

    public static uint Of(uint a, uint b, uint c)
    {
        var hash = Seed ^ a ^ b ^ c;
        var (x, y) = (FirstFiller, SecondFiller);
        Mix(ref a, ref b, ref hash);
        Mix(ref c, ref x, ref hash);
        Mix(ref y, ref a, ref hash);
        Mix(ref b, ref x, ref hash);
        Mix(ref y, ref c, ref hash);
        return hash;
    }

    public static uint Of(uint a, uint b, uint c, uint d)
    {
        var hash = Seed ^ a ^ b ^ c ^ d;
        var (x, y) = (FirstFiller, SecondFiller);
        Mix(ref a, ref b, ref hash);
        Mix(ref c, ref d, ref hash);
        Mix(ref a, ref x, ref hash);
        Mix(ref y, ref b, ref hash);
        Mix(ref c, ref x, ref hash);
        Mix(ref y, ref d, ref hash);
        return hash;
    }

    /// <summary>The hash of three numbers, in every lane.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector<uint> Of(Vector<uint> a, Vector<uint> b, Vector<uint> c)
    {
        var hash = new Vector<uint>(Seed) ^ a ^ b ^ c;
        var x = new Vector<uint>(FirstFiller);
        var y = new Vector<uint>(SecondFiller);
        Mix(ref a, ref b, ref hash);
        Mix(ref c, ref x, ref hash);
        Mix(ref y, ref a, ref hash);
        Mix(ref b, ref x, ref hash);
        Mix(ref y, ref c, ref hash);
        return hash;
    }

    /// <summary>Jenkins' mixing of three words.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static void Mix(ref uint a, ref uint b, ref uint c)
    {
        a = (a - b - c) ^ (c >> 13);
        b = (b - c - a) ^ (a << 8);
        c = (c - a - b) ^ (b >> 13);
        a = (a - b - c) ^ (c >> 12);
        b = (b - c - a) ^ (a << 16);
        c = (c - a - b) ^ (b >> 5);
        a = (a - b - c) ^ (c >> 3);
        b = (b - c - a) ^ (a << 10);
        c = (c - a - b) ^ (b >> 15);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Mix(ref Vector<uint> a, ref Vector<uint> b, ref Vector<uint> c)
    {
        a = (a - b - c) ^ (c >> 13);
        b = (b - c - a) ^ (a << 8);
        c = (c - a - b) ^ (b >> 13);
        a = (a - b - c) ^ (c >> 12);
        b = (b - c - a) ^ (a << 16);
        c = (c - a - b) ^ (b >> 5);
        a = (a - b - c) ^ (c >> 3);
        b = (b - c - a) ^ (a << 10);
        c = (c - a - b) ^ (b >> 15);
    }
}
