namespace MgrPlatform.Plugins.Rebalance.Planning;

internal enum StuckCause
{
    NoSpace,
    NoLegalTarget,
    UnknownSize,
    Pinned,
}
