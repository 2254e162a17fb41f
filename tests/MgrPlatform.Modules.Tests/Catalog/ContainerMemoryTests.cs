using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class ContainerMemoryTests : IDisposable
{
    private const string CacheV2 = "file\t500\nshmem\t200\ninactive_file\t100\nactive_file\t200\nslab_reclaimable\t50";
    private const string ParentV2 = $"memory.max=2000 memory.current=1850 memory.stat={CacheV2}";
    private const string StatV1 =
        "active_anon\t1\ntotal_cache\t480\ntotal_inactive_anon\t400\ntotal_active_anon\t100\ntotal_unevictable\t7";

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
    public void The_default_limit_is_at_most_half_of_the_cgroup_limit(string membership, string files, int expectedMib) =>
        Assert.Equal(expectedMib, ContainerMemory.Fit(4096, Create(membership, files).ReadLimit()));

    [Theory]
    [InlineData("0::/", $"memory.max=1000 memory.current=990 memory.stat={CacheV2}", 1000, 640)]
    [InlineData("0::/a", $"a/memory.max=1000 a/memory.current=400 a/memory.stat={CacheV2} {ParentV2}", 2000, 1500)]
    [InlineData("0::/a", $"a/memory.max=1000 a/memory.current=990 a/memory.stat={CacheV2} {ParentV2}", 1000, 640)]
    [InlineData("0::/a", $"a/memory.max=max a/memory.current=990 a/memory.stat={CacheV2} {ParentV2}", 2000, 1500)]
    [InlineData("4:memory:/\n0::/", $"memory/memory.limit_in_bytes=1000 memory/memory.stat={StatV1}", 1000, 507)]
    public void The_usage_is_that_of_the_tightest_cgroup_without_its_file_cache(string membership, string files, long limit, long used) =>
        Assert.Equal(new CgroupMemory(limit, used), Create(membership, files).ReadTightest());

    [Theory]
    [InlineData("0::/", $"memory.max=max memory.current=990 memory.stat={CacheV2}")]
    [InlineData("0::/", "memory.max=1000 memory.current=990")]
    [InlineData("4:memory:/", $"memory/memory.limit_in_bytes=9223372036854771712 memory/memory.stat={StatV1}")]
    public void Without_a_limit_or_without_statistics_there_is_no_usage(string membership, string files) =>
        Assert.Null(Create(membership, files).ReadTightest());

    /// <param name="files">Pairs of a path and its content, in which a tab stands for a space.</param>
    private ContainerMemory Create(string membership, string files)
    {
        foreach (var file in $"{files} cgroup={membership}".Split(' ').Select(static file => file.Split('=')))
        {
            var path = Path.Combine(_root, file[0]);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, file[1].Replace('\t', ' ') + "\n");
        }

        return new ContainerMemory(Path.Combine(_root, "cgroup"), _root);
    }
}
