namespace MgrPlatform.Snapshots;

/// <summary>One row of <c>ceph config dump</c>.</summary>
/// <param name="Section">Such as <c>global</c>, <c>osd</c> or <c>osd.3</c>.</param>
/// <param name="Mask">Such as <c>class:ssd</c> or <c>host:a/class:ssd</c>; usually empty.</param>
public sealed record SnapshotOption(string Section, string Mask, string Name, string Value)
{
    /// <summary>An option that Ceph ignores. In the section of an OSD, with its UUID as the value, it marks the OSD as drained.</summary>
    public const string DrainedMark = "mgrp_drained";
}
