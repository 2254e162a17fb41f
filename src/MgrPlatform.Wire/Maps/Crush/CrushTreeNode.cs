namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>A bucket or a device at one place in a CRUSH tree.</summary>
/// <param name="Weight">Its weight in the parent, in units of 1/65536; for the top node its own.</param>
/// <param name="Parent">Null for the top node.</param>
/// <param name="Children">In the order of Ceph's JSON, which is the reverse of the order in which they are visited.</param>
public sealed record CrushTreeNode(int Id, int Depth, uint Weight, CrushBucket? Parent, IReadOnlyList<int> Children);
