namespace MgrPlatform.Plugins.Diagnose;

/// <summary>What a cause does to the cluster, the worst first.</summary>
internal enum Harm
{
    BlockedIo,
    LostRedundancy,
    Slowness,

    /// <summary>Nothing is at fault, as in a backfill that makes progress.</summary>
    None,
}

/// <summary>One cause, with everything that it affects.</summary>
/// <param name="Id">The kind of cause, such as <c>OSD_DOWN</c>. Scripts refer to it, so it must never change.</param>
/// <param name="Subject">The culprit, such as <c>osd.3</c> or the name of a host, a pool or a flag.</param>
/// <param name="Cause">One full sentence.</param>
internal sealed record Finding(string Id, Harm Harm, string Subject, string Cause)
{
    /// <summary>Full sentences.</summary>
    public IReadOnlyList<string> Evidence { get; init; } = [];

    /// <summary>A full sentence.</summary>
    public string? Affects { get; init; }

    /// <summary>The next step as a shell command line. It must not be able to lose data.</summary>
    public string? Fix { get; init; }

    /// <summary>The next step in words, or what to consider before running <see cref="Fix"/>.</summary>
    public string? Advice { get; init; }

    /// <summary>If set, <see cref="Fix"/> is only for the case that the advice cannot be followed soon, and this describes it.</summary>
    public string? Fallback { get; init; }

    /// <summary>The part of a fallback's commands that is needed in any case.</summary>
    public string? Precaution { get; init; }

    /// <summary>The address of Ceph's procedure.</summary>
    public string? Link { get; init; }

    /// <summary>The codes of the health checks that this cause explains.</summary>
    public IReadOnlyCollection<string> Explains { get; init; } = [];

    /// <summary>The OSD flags that are part of this cause, such as <c>noout</c>.</summary>
    public IReadOnlyCollection<string> Flags { get; init; } = [];

    /// <summary>The OSDs and pools of the PGs that it blocks. It explains no other slow requests.</summary>
    public IReadOnlySet<(int Osd, string Pool)> Blocks { get; init; } = new HashSet<(int, string)>();

    /// <summary>Nothing is at fault, but PGs are degraded or inactive until this state has passed.</summary>
    public bool HasTemporaryHarm { get; init; }

    /// <summary>Among findings of the same harm, the largest comes first. Use the number of affected PGs.</summary>
    public double Extent { get; init; }

    /// <summary>What the fix will do, or why it is withheld. <see cref="Fixes"/> sets it.</summary>
    public string? Effect { get; init; }

    /// <summary><see cref="Fixes"/> sets it.</summary>
    public bool MovesData { get; init; }

    /// <summary><see cref="Fixes"/> sets it.</summary>
    public long? BytesMoved { get; init; }
}
