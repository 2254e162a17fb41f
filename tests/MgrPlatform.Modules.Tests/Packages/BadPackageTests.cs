using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Packages;

public sealed class BadPackageTests : IDisposable
{
    private const int MiB = 1 << 20;

    private static readonly PackageFile Empty = new("a", 0, Convert.ToHexStringLower(SHA256.HashData([])));

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-bad-").FullName;

    [Theory]
    [InlineData("checksum", "the checksum of 'a' is wrong")]
    [InlineData("../x", "leaves the module's folder")]
    [InlineData("a/../../../x", "leaves the module's folder")]
    [InlineData("absolute", "leaves the module's folder")]
    [InlineData("unlisted", "'../x' is not listed in contents.json")]
    [InlineData("symbolic link", "is a link")]
    [InlineData("hard link", "is a link")]
    [InlineData("twice", "is listed twice")]
    [InlineData("file and folder", "as a file and as a folder")]
    [InlineData("100,000 files", "more than 20000 files")]
    [InlineData("100,000 files, unlisted", "is not listed in contents.json")]
    [InlineData("zeros", "does not begin with contents.json")]
    [InlineData("zeros, listed", "more than 512 MiB")]
    [InlineData("zeros, listed as none", "has the wrong size")]
    [InlineData("zeros as a name", "not a complete tar.gz")]
    [InlineData("zeros as attributes", "not a complete tar.gz")]
    [InlineData("text", "not a complete tar.gz")]
    public async Task A_bad_package_is_refused_with_little_allocation_and_leaves_no_files(string kind, string reason)
    {
        var package = kind switch
        {
            "checksum" => Archive([Empty with { Size = 1 }], Entry("hello/a", [7])),
            "absolute" => Archive([Empty with { Path = $"{_folder}/x" }], Entry($"{_folder}/x", [])),
            "unlisted" => Archive([Empty], Entry("hello/a", []), Entry("../x", [])),
            "symbolic link" => Archive([Empty], new GnuTarEntry(TarEntryType.SymbolicLink, "hello/a") { LinkName = _folder }),
            "hard link" => Archive([Empty], new GnuTarEntry(TarEntryType.HardLink, "hello/a") { LinkName = "../package.mgrp" }),
            "twice" => Archive([Empty, Empty]),
            "file and folder" => Archive([Empty, Empty with { Path = "a/b/c" }]),
            "100,000 files" => Archive([.. Enumerable.Range(0, 100_000).Select(static i => Empty with { Path = $"{i}" })]),
            "100,000 files, unlisted" => Archive([], Enumerable.Range(0, 100_000).Select(static i => Entry($"hello/{i}", []))),
            "zeros" => BeforeZeros([]),
            "zeros, listed" => BeforeZeros(GibibyteHeader(Empty with { Size = 1 << 30 }, '0')),
            "zeros, listed as none" => BeforeZeros(GibibyteHeader(Empty, '0')),
            "zeros as a name" => BeforeZeros(GibibyteHeader(Empty, 'L')),
            "zeros as attributes" => BeforeZeros(GibibyteHeader(Empty, 'x')),
            "text" => "<html>Not found</html>"u8.ToArray(),
            _ => Archive([Empty with { Path = kind }], Entry($"hello/{kind}", [])),
        };

        // Measured first: a second reading would find its buffers in the pool.
        var file = Path.Combine(_folder, "bad.mgrp");
        await File.WriteAllBytesAsync(file, package, TestContext.Current.CancellationToken);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Throws<CommandException>(() => PackageIndex.Of(_folder));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, MiB);
        File.Delete(file);

        var error = await Assert.ThrowsAsync<CommandException>(() => AddAsync(package));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Equal([Path.Combine(_folder, "packages")], Directory.GetFileSystemEntries(_folder, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public void A_long_path_is_accepted()
    {
        var path = string.Join('/', Enumerable.Repeat("node_modules", 12));
        File.WriteAllBytes($"{_folder}/long.mgrp", Archive([Empty with { Path = path }], Entry($"hello/{path}", [])));
        using var package = PackageReader.Open($"{_folder}/long.mgrp");

        package.Unpack(_folder, TestContext.Current.CancellationToken);

        Assert.True(File.Exists(Path.Combine(_folder, path)));
    }

    [Fact]
    public async Task A_package_with_any_byte_changed_is_refused_or_unpacks_to_the_same_files()
    {
        using var original = PackageReader.Open(TestPackage.Make(_folder, "1.0.0"));
        var tar = Inflate(await File.ReadAllBytesAsync(Path.Combine(_folder, "hello-1.0.0.mgrp"), TestContext.Current.CancellationToken));
        var random = new Random(14);
        var refused = 0;
        for (var i = 0; i < 400; i++)
        {
            var changed = tar[..(i % 4 == 0 ? random.Next(1, tar.Length) : tar.Length)];
            changed[random.Next(changed.Length)] ^= (byte)random.Next(1, 256);
            try
            {
                var (contents, sha256) = await AddAsync(Deflate(changed));
                Assert.Equal(
                    original.Contents.Files.Select(static file => file.Sha256),
                    contents.Files.Select(file => Checksum.OfFile(Path.Combine(_folder, "packages", sha256, "hello", file.Path))));
            }
            catch (CommandException)
            {
                refused++;
            }
        }

        Assert.InRange(refused, 100, 399); // Much of a tar is padding.
    }

    [Theory]
    [InlineData("site-packages/a.so", "arm", "is built for arm64, but this host's CPU is x64")]
    [InlineData("site-packages/a.cpython-312-x86_64-linux-gnu.so", "", null)]
    [InlineData("site-packages/a.cpython-311-aarch64-linux-gnu.so", "arm", null)]
    [InlineData("site-packages/a-1.dist-info/WHEEL", "Tag: cp313-cp313-linux_x86_64\n", null)]
    [InlineData("site-packages/a-1.dist-info/METADATA", "Name: a\nRequires-Python: <4,>=3.13\n", "needs Python 3.13 or later")]
    [InlineData("site-packages/a-1.dist-info/WHEEL", "Tag: cp312-abi3-linux_x86_64\n", "needs Python 3.12 or later")]
    [InlineData("site-packages/a-1.dist-info/WHEEL", "Tag: cp39-abi3-linux_x86_64\n", null)]
    [InlineData(
        "a.deps.json", """{"runtimeTarget": {"name": ".NETCoreApp,Version=v11.0"}}""", "is built for .NET 11.0, but this host has 10.0")]
    [InlineData("runtimes/linux-arm64/native/b.so", "arm", null)]
    public void A_binary_built_for_another_platform_is_reported(string file, string text, string? reason)
    {
        const string Fitting = "runtimes/linux-x64/native/b.so";
        Write(Fitting, Elf(62));
        Write(file, text == "arm" ? Elf(183) : Encoding.UTF8.GetBytes(text));

        var found = new PackagePlatform(Architecture.X64, new(10, 0, 1), new(3, 11, 2)).FindIncompatibility(_folder, [Fitting, file]);

        Assert.StartsWith(reason is null ? "fits" : $"'{file}' {reason}", found ?? "fits", StringComparison.Ordinal);

        static byte[] Elf(byte machine) => [.. "\u007fELF"u8, .. new byte[14], machine, 0];

        void Write(string name, byte[] bytes)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder, name))!);
            File.WriteAllBytes(Path.Combine(_folder, name), bytes);
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    internal static GnuTarEntry Entry(string name, byte[] data) =>
        new(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(data) };

    internal static byte[] Archive(PackageFile[] listed, params IEnumerable<TarEntry> entries)
    {
        var contents = JsonSerializer.SerializeToUtf8Bytes(new(1, "hello", "9", "", "python", listed), PackageJson.Default.PackageContents);
        using var bytes = new MemoryStream();
        using (var tar = new TarWriter(bytes))
        {
            entries.Prepend(Entry("contents.json", contents)).ToList().ForEach(tar.WriteEntry);
        }

        return Deflate(bytes.ToArray());
    }

    /// <summary>The contents, and a header of that type which announces 1 GiB.</summary>
    private static byte[] GibibyteHeader(PackageFile listed, char type)
    {
        var tar = Inflate(Archive([listed], Entry("hello/a", [])))[..^1024];
        var header = tar.AsSpan(^512..);
        "10000000000"u8.CopyTo(header[124..]);
        header[156] = (byte)type;
        header[148..156].Fill((byte)' ');
        Encoding.ASCII.GetBytes(Convert.ToString(tar[^512..].Sum(static one => one), 8).PadLeft(6, '0') + '\0', header[148..]);
        return tar;
    }

    /// <summary>Members of a gzip file count as one stream.</summary>
    private static byte[] BeforeZeros(byte[] tar) =>
        [.. Deflate(tar), .. Enumerable.Repeat(Deflate(new byte[MiB]), 1024).SelectMany(static member => member)];

    private static byte[] Deflate(byte[] bytes)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
        {
            gzip.Write(bytes);
        }

        return packed.ToArray();
    }

    private static byte[] Inflate(byte[] packed)
    {
        using var gzip = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        gzip.CopyTo(bytes);
        return bytes.ToArray();
    }

    private Task<(PackageContents Contents, string Sha256)> AddAsync(byte[] package) =>
        new PackageCache(new ModuleHostOptions { StateDirectory = _folder, SdkDirectory = "" })
            .AddAsync(file => file.WriteAsync(package).AsTask(), null, static (_, _) => { }, CancellationToken.None);
}
