namespace MgrPlatform.Wire.Messages.Mgr;

/// <summary>The type of daemon that a metric query or report applies to.</summary>
public enum MetricKind : uint
{
    Osd = 0,
    Mds = 1,
}
