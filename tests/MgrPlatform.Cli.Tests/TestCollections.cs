namespace MgrPlatform.Cli.Tests;

internal static class TestCollections
{
    /// <summary>Its classes run one at a time. Each starts many processes at once, so two can make each other time out.</summary>
    public const string DevClusters = "Dev clusters with bundled modules";
}
