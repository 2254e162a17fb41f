using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class ContainerMemoryTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("mgrp-cgroup-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("0::/", "memory.max=1073741824", 512)]
    [InlineData("0::/", "memory.max=max", 4096)]
    [InlineData("0::/", "memory.max=68719476736", 4096)]
    [InlineData("0::/", "memory.max=104857600", 128)]
    [InlineData("0::/pod/mgr", "pod/mgr/memory.max=max pod/memory.max=2147483648", 1024)]
    [InlineData("5:cpu:/a\n4:memory:/docker/1\n0::/", "memory/memory.limit_in_bytes=1073741824", 512)]
    [InlineData("4:memory:/", "memory/memory.limit_in_bytes=9223372036854771712", 4096)]
    [InlineData("", "memory.max=1", 4096)]
    public void The_default_limit_is_at_most_half_of_the_cgroups(string membership, string files, int expectedMib)
    {
        foreach (var file in $"{files} cgroup={membership}".Split(' ').Select(static file => file.Split('=')))
        {
            var path = Path.Combine(_root, file[0]);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, file[1] + "\n");
        }

        Assert.Equal(expectedMib, ContainerMemory.Fit(4096, ContainerMemory.ReadLimit(Path.Combine(_root, "cgroup"), _root)));
    }
}
