namespace MgrPlatform.Plugins.Rebalance;

/// <summary>The descriptions of arguments that several commands have.</summary>
internal static class ArgumentTexts
{
    public const string Class = "Balance only the OSDs of this device class";
    public const string Pool = "Only the PGs of this pool";
    public const string MaxBytes = "Move at most this much data";
    public const string Names = "OSDs, or CRUSH buckets such as hosts";
    public const string Commands = "Print the Ceph commands, and change nothing";
    public const string Reverse = "Print the commands that restore today's upmaps";
    public const string AllowEstimates = "Print commands even if the sizes are estimates, as in the output of 'ceph report'";
    public const string IgnoreWeights = "Also fill OSDs whose weight is far below their size";
}
