namespace MgrPlatform.Cli.Apply;

/// <summary>A module's entry in the file. What is null stays as it is.</summary>
internal sealed record WantedModule(string Name, long Line)
{
    public string? Version { get; init; }

    /// <summary>The full path of a package on this machine.</summary>
    public string? File { get; init; }

    public string? Url { get; init; }

    /// <summary>In lower case. It is always known for a <see cref="File"/>.</summary>
    public string? Sha256 { get; init; }

    public string? Mode { get; init; }

    public bool IsEnabled { get; init; }

    /// <summary>If the package is too old for the stored data, the data from before the migration returns with it.</summary>
    public bool RestoresData { get; init; }

    /// <summary>If the package is too old for the stored data, it starts on that data anyway.</summary>
    public bool IsForced { get; init; }

    public bool SkipsDataCopy { get; init; }

    /// <summary>The package may have more access than the installed one, or no sandbox.</summary>
    public bool IsGranted { get; init; }

    public IReadOnlyList<FileNode> Options { get; init; } = [];
}
