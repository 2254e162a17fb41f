namespace MgrPlatform.TestKit;

/// <summary>The stored file of format 1, which tests/assets/snapshots/README.md describes.</summary>
public static class SampleSnapshot
{
    public static string Path { get; } = RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot");
}
