using System.Runtime.InteropServices;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>Libraries with a build for each platform, on an x64 host with Python 3.11.</summary>
public sealed class NativeLibraryTests : IDisposable
{
    private const byte X86 = 3;
    private const byte X64 = 62;

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-native-").FullName;

    [Theory]
    [InlineData("node_modules/koffi/build/koffi/freebsd_ia32/koffi.node", "node_modules/koffi/build/koffi/linux_x64/koffi.node", true)]
    [InlineData("node_modules/a/bin/32bit/a.node", "node_modules/a/bin/64bit/a.node", true)]
    [InlineData("node_modules/@s/a-linux-arm-gnueabihf/a.arm.node", "node_modules/@s/a-linux-x64-gnu/a.x64.node", true)]
    [InlineData("site-packages/debugpy/attach_linux_x86.so", "site-packages/debugpy/attach_linux_amd64.so", true)]
    [InlineData("bin/i686/tool", "bin/x86_64/tool", true)]
    [InlineData("node_modules/a/a.node", "node_modules/b/a.node", false)]
    [InlineData("node_modules/b/node_modules/a/a.node", "node_modules/b/b.node", false)]
    [InlineData("bin/alarm", "bin/al", false)]
    public void A_foreign_program_is_accepted_if_its_library_also_has_one_that_fits(string foreign, string fitting, bool isAccepted)
    {
        var incompatibility = FindIncompatibility((foreign, X86), (fitting, X64));

        Assert.Equal(isAccepted ? null : $"'{foreign}' is built for x86, but this host's CPU is x64", incompatibility);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string? FindIncompatibility(params (string Path, byte Machine)[] programs)
    {
        foreach (var (path, machine) in programs)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_folder, path))!);
            File.WriteAllBytes(Path.Combine(_folder, path), [.. "\u007fELF"u8, .. new byte[14], machine, 0]);
        }

        return new PackagePlatform(Architecture.X64, new(10, 0), new(3, 11, 2))
            .FindIncompatibility(_folder, programs.Select(static program => program.Path));
    }
}
