using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Manager.Commands;

/// <summary>A line of <c>ceph osd df</c>: an OSD, or a bucket with its descendants.</summary>
/// <param name="Reweight">From 0 to 1; -1 for a bucket.</param>
/// <param name="Utilization">In percent.</param>
/// <param name="Deviation">The utilization relative to the average; 1 means average.</param>
internal sealed record OsdUse(
    CrushTreeNode Node, float Reweight, OsdSpace Space, double Utilization, double Deviation, int Pgs, bool IsStray)
{
    public int Id => Node.Id;

    public float Weight => Node.Weight / (float)0x10000;

    public bool IsBucket => Id < 0;
}
