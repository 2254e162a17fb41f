namespace MgrPlatform.Plugins.Rebalance.Tests;

internal sealed class FakePg(string id, string pool, FakeRule rule, int[] crush)
{
    public string Id { get; } = id;

    public string Pool { get; } = pool;

    public FakeRule Rule { get; } = rule;

    /// <summary>Of one shard.</summary>
    public long Bytes { get; set; }

    public bool HasReported { get; set; } = true;

    public int[] Crush { get; set; } = crush;

    public int[] Mapped { get; set; } = [.. crush];

    public int[] Acting { get; set; } = [.. crush];

    /// <summary>Null derives the state from the OSDs.</summary>
    public string? State { get; set; }

    public long ObjectsToCopy { get; set; }

    public string? Pinned { get; set; }
}
