namespace MgrPlatform.Contract;

/// <summary>What <c>get_assessment</c> simulates. The upmaps are set first, then the OSDs are added, and then the script runs.</summary>
/// <param name="Script">Ceph commands, as in a shell script.</param>
public sealed record AssessmentRequest(string Script)
{
    /// <summary>One command in place of a script. No shell or CLI interprets its values.</summary>
    public AssessedCommand? Command { get; init; }

    /// <summary>What <c>ceph -i</c> would give to the commands.</summary>
    public ReadOnlyMemory<byte> Input { get; init; }

    /// <summary>The host on which the script runs.</summary>
    public string? Host { get; init; }

    /// <summary>The values of variables and placeholders.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether <c># </c> at the start of a line is a prompt, and not a comment.</summary>
    public bool HasRootPrompts { get; init; }

    /// <summary>By PG, all of its upmap pairs. They count as one step, however many there are.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<(int From, int To)>> UpmapItems { get; init; } =
        new Dictionary<string, IReadOnlyList<(int From, int To)>>();

    public IReadOnlyList<NewOsd> NewOsds { get; init; } = [];

    /// <summary>Whether the recovery after each failure is simulated too.</summary>
    public bool Rebuilds { get; init; }

    /// <summary>Whether the result lists the usage of every OSD.</summary>
    public bool ListsOsds { get; init; }
}

/// <param name="Arguments">The values of each argument, as text.</param>
public sealed record AssessedCommand(string Prefix, IReadOnlyDictionary<string, string[]> Arguments);

/// <param name="Fixed">The raw usage of the empty OSD.</param>
/// <param name="Location">The names of its CRUSH buckets, by type. Missing buckets are created.</param>
public sealed record NewOsd(long Size, long Fixed, double CrushWeight, string? DeviceClass, IReadOnlyDictionary<string, string> Location);
