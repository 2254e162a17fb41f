namespace MgrPlatform.Snapshots;

/// <summary>One row of <c>ceph config dump</c>.</summary>
/// <param name="Section">Such as <c>global</c>, <c>osd</c> or <c>osd.3</c>.</param>
/// <param name="Mask">Such as <c>class:ssd</c> or <c>host:a/class:ssd</c>; usually empty.</param>
public sealed record SnapshotOption(string Section, string Mask, string Name, string Value);
