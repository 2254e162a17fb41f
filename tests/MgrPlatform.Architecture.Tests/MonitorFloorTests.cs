namespace MgrPlatform.Architecture.Tests;

/// <summary>The folders of the monitor are floors: each knows only those below it.</summary>
public sealed class MonitorFloorTests
{
    private const string Room = "src/MgrPlatform.Monitor";

    private static readonly string[] FromTheTop =
    [
        "Migration", "Daemon", "Connections", "Mkfs", "Dispatch", "Services", "Events", "Commands", "Sessions", "Configuration", "Store",
        "Caps",
    ];

    [Fact]
    public void No_floor_knows_one_above_it() => Assert.Empty(
        from path in Repository.Files(Room, "*.cs")
        from above in FromTheTop.TakeWhile(floor => floor != path.Split('/')[2])
        where Names(path, above)
        select $"{path} uses {above}");

    [Fact]
    public void What_all_services_stand_on_knows_none_of_them() => Assert.Empty(
        from path in Repository.Files($"{Room}/Services", "*.cs")
        where Path.GetDirectoryName(path) == $"{Room}/Services"
        from service in Directory.GetDirectories(Path.Combine(Repository.Root, Room, "Services")).Select(Path.GetFileName)
        where Names(path, $"Services/{service}")
        select $"{path} uses {service}");

    [Fact]
    public void Every_folder_is_a_floor() =>
        Assert.Equal(FromTheTop.Order(), Repository.Files(Room, "*.cs").Select(path => path.Split('/')[2]).Distinct().Order());

    // By a using, or by the name of one of its types behind that of its folder.
    private static bool Names(string path, string folder)
    {
        var text = Repository.Read(path);
        return text.Contains($"MgrPlatform.Monitor.{folder.Replace('/', '.')}", StringComparison.Ordinal)
            || Repository.Files($"{Room}/{folder}", "*.cs").Any(other =>
                text.Contains($"{other.Split('/')[^2]}.{Path.GetFileNameWithoutExtension(other)}", StringComparison.Ordinal));
    }
}
