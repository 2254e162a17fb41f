using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class BlockDevicesTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("mgrp-disks-");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void The_metadata_names_the_disks_below_a_logical_volume()
    {
        Write("proc/self/mountinfo", "1 0 0:20 / / rw\n2 1 253:0 / /mon\\040data rw\n3 1 0:21 / /mon rw\n");
        Write("sys/devices/sda/dev", "8:0\n");
        Write("sys/devices/sda/sda2/partition", "2\n");
        Write("sys/devices/vdb/dev", "254:16\n");
        Link("sys/devices/dm-0/slaves/sda2", "../../sda/sda2");
        Link("sys/devices/dm-0/slaves/vdb", "../../vdb");
        Link("sys/dev/block/253:0", "../../devices/dm-0");
        Write("run/udev/data/b8:0", "S:disk\nE:ID_MODEL=Big Disk\nE:ID_SERIAL_SHORT=42\nE:ID_PATH=pci-0-ata-1\n");
        var devices = new BlockDevices(_root.FullName);

        var metadata = MonitorMetadata.OfThisHost(EntityAddressVector.Empty, devices.Below("/mon data/a"));

        Assert.Equal("sda,vdb", metadata["devices"]);
        Assert.Equal("sda=Big_Disk_42", metadata["device_ids"]);
        Assert.Equal("sda=/dev/disk/by-path/pci-0-ata-1", metadata["device_paths"]);
        Assert.Empty(devices.Below("/mon/a"));
    }

    [Fact]
    public void Without_proc_no_disk_is_known() => Assert.Empty(new BlockDevices(_root.FullName).Below("/"));

    private void Write(string path, string text) => File.WriteAllText(Prepare(path), text);

    private void Link(string path, string target) => Directory.CreateSymbolicLink(Prepare(path), target);

    private string Prepare(string path)
    {
        var file = new FileInfo(Path.Combine(_root.FullName, path));
        file.Directory!.Create();
        return file.FullName;
    }
}
