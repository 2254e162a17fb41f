using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

/// <summary>Calls <c>crush_hash.c</c> of Daemons.Native, which is linked only into <c>mgrp-native</c> for x86-64.</summary>
public static partial class Avx2CrushHash
{
    private const string Library = "crush_hash";

    /// <summary>Whether this CPU can run <see cref="Hash"/>.</summary>
    public static bool IsSupported => HasAvx2() != 0;

    /// <summary>Writes the CRUSH hash of the input, each ID and the attempt.</summary>
    /// <param name="ids">Its length must be a multiple of 8.</param>
    public static void Hash(uint input, ReadOnlySpan<uint> ids, uint attempt, Span<uint> hashes) =>
        HashAvx2(input, ids, attempt, hashes[..ids.Length], ids.Length);

    [LibraryImport(Library, EntryPoint = "mgrp_has_avx2")]
    private static partial int HasAvx2();

    [LibraryImport(Library, EntryPoint = "mgrp_crush_hash_avx2")]
    [SuppressGCTransition]
    private static partial void HashAvx2(uint input, ReadOnlySpan<uint> ids, uint attempt, Span<uint> hashes, int count);
}
