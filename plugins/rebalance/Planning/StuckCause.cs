namespace MgrPlatform.Plugins.Rebalance.Planning;

internal enum StuckCause
{
    NoSpace,
    TooManyPgs,
    NoLegalTarget,
    UnknownSize,
    Pinned,
}
