using MgrPlatform.DevHost;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Tests.Dev;

public sealed class DevDirectoryTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("größer")]
    [InlineData("C# \"modules\"")]
    public void A_path_that_Ceph_would_misread_is_quoted(string name)
    {
        var directory = new DevDirectory(_folder.CreateSubdirectory(name).FullName);
        directory.Prepare(asked: null);

        Assert.Contains("keyring = \"/", File.ReadAllText(directory.Conf), StringComparison.Ordinal);
        Assert.Equal(directory.AdminKeyring, directory.Load(new EntityName(EntityType.Client, "admin")).Get("keyring", ""));
    }

    [Fact]
    public void A_cluster_keeps_its_number_of_OSDs_until_another_is_asked_for()
    {
        Assert.Equal(3, new DevDirectory(_folder.FullName).CountOsds(null, otherwise: 3));
        Assert.Equal(12, new DevDirectory(_folder.FullName).CountOsds(12, otherwise: 3));
        Assert.Equal(12, new DevDirectory(_folder.FullName).CountOsds(null, otherwise: 3));
    }
}
