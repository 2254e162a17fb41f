using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Wire.Tests.Maps.Crush;

/// <summary>Compares the C kernel of the NativeAOT executable with the managed hash.</summary>
public sealed class CrushKernelTests : IDisposable
{
    private const string Compiler = "cc";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mgrp-crush-");

    private delegate void NativeHash(uint input, in uint ids, uint attempt, ref uint hashes, int count);

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void The_AVX2_kernel_computes_the_same_hashes_and_picks_the_same_items()
    {
        Require.Program(Compiler);
        Assert.SkipUnless(Avx2.IsSupported, "needs a CPU with AVX2 and a C compiler");
        var kernel = CompileKernel();
        var random = new Random(67);
        float[] scratch = [];
        foreach (var size in Enumerable.Range(1, 35).Append(500))
        {
            int[] items = [.. Enumerable.Range(0, size)];
            int[] ids = [.. items.Select(_ => random.Next(-5000, 5000))];
            uint[] weights = [.. items.Select(_ => (uint)random.Next(0x8000, 0x140000))];
            var bucket = new Straw2Bucket(items, ids, weights, kernel);
            for (var attempt = 0; attempt < 100; attempt++)
            {
                var input = (uint)random.NextInt64();
                Assert.Equal(bucket.PickScalar(input, attempt), bucket.Pick(input, attempt, ref scratch));
            }
        }

        uint[] numbers = [.. Enumerable.Range(0, 100 * CrushHash.WideLanes).Select(_ => (uint)random.NextInt64())];
        var hashes = new uint[numbers.Length];
        kernel(uint.MaxValue, numbers, 7, hashes);
        Assert.Equal(numbers.Select(static number => CrushHash.Of(uint.MaxValue, number, 7)), hashes);
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(20, 1)]
    public void Only_a_bucket_that_needs_several_managed_vectors_calls_the_wide_kernel(int size, int expectedCalls)
    {
        int[] items = [.. Enumerable.Range(0, size)];
        var calls = 0;
        float[] scratch = [];
        var bucket = new Straw2Bucket(items, items, [.. items.Select(static _ => 0x10000u)], (input, ids, attempt, hashes) =>
        {
            calls++;
            for (var at = 0; at < ids.Length; at++)
            {
                hashes[at] = CrushHash.Of(input, ids[at], attempt);
            }
        });

        Assert.Equal(bucket.PickScalar(1, 0), bucket.Pick(1, 0, ref scratch));
        Assert.Equal(expectedCalls, calls);
    }

    private CrushHashKernel CompileKernel()
    {
        var source = RepositoryFolder.File("src/MgrPlatform.Daemons.Native/crush_hash.c");
        var library = Path.Combine(_directory.FullName, "crush_hash.so");
        using var compiler = Process.Start(Compiler, ["-O2", "-Wall", "-Werror", "-fPIC", "-shared", source, "-o", library]);
        Assert.True(compiler.WaitForExit(TimeSpan.FromMinutes(1)));
        Assert.Equal(0, compiler.ExitCode);
        var export = NativeLibrary.GetExport(NativeLibrary.Load(library), "mgrp_crush_hash_avx2");
        var hash = Marshal.GetDelegateForFunctionPointer<NativeHash>(export);
        return (input, ids, attempt, hashes) => hash(input, in ids[0], attempt, ref hashes[0], ids.Length);
    }
}
