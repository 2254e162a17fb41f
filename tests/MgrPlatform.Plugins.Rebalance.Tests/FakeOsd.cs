namespace MgrPlatform.Plugins.Rebalance.Tests;

internal sealed class FakeOsd(int id, int host, int rack, string? deviceClass, long size)
{
    public int Id { get; } = id;

    public int Host { get; } = host;

    public int Rack { get; } = rack;

    public string? DeviceClass { get; } = deviceClass;

    public long Size { get; } = size;

    public bool IsUp { get; set; } = true;

    public bool IsIn { get; set; } = true;

    public bool HasReported { get; set; } = true;

    public double Reweight { get; set; } = 1;

    public double CrushWeight { get; set; } = size / Math.Pow(2, 40);

    /// <summary>A factor that steers CRUSH but is not in the model, like a weight set.</summary>
    public double Bias { get; set; } = 1;

    /// <summary>Used bytes that belong to no PG.</summary>
    public long Overhead { get; set; }

    /// <summary>The sizes of the shards that have left it and await deletion.</summary>
    public List<long> Undeleted { get; } = [];

    /// <summary>Whether its object store reports data separately from other usage.</summary>
    public bool ReportsData { get; set; } = true;

    public int MaxPgs { get; set; } = 7500;

    public bool IsUsable => IsUp && IsIn && CrushWeight > 0;
}
