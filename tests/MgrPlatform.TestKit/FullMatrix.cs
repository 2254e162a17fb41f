namespace MgrPlatform.TestKit;

/// <summary>Whether the full test matrix runs instead of only the CI tier: <c>MGRP_TESTS=full</c>.</summary>
public static class FullMatrix
{
    public static bool IsOn { get; } = Environment.GetEnvironmentVariable("MGRP_TESTS") == "full";
}
