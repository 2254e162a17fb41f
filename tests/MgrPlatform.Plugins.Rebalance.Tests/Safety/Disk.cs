namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>An OSD's place and devices, with sizes in bytes.</summary>
/// <param name="Db">0 if it has no DB device.</param>
internal sealed record Disk(string Host, string Rack, long Main, long Db)
{
    /// <summary>As BlueStore reports it.</summary>
    public long Size => Main + Db;
}
