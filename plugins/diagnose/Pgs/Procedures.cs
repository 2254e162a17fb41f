namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Ceph's procedures for the steps that can lose data, or that no single command performs.</summary>
internal static class Procedures
{
    public const string DownPgs = Page + "#placement-group-down-peering-failure";
    public const string Unfound = Page + "#unfound-objects";
    public const string Inconsistent = Page + "#pgs-inconsistent";
    public const string CrushTries = Page + "#crush-gives-up-too-soon";

    private const string Page = "https://docs.ceph.com/en/latest/rados/troubleshooting/troubleshooting-pg/";
}
