using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>The assessment of a change. Sizes are in bytes.</summary>
public sealed class PreviewResult
{
    /// <summary>Reads an untyped assessment, such as the output of <c>preview -f json</c>.</summary>
    /// <param name="json">The assessment.</param>
    public PreviewResult(JsonElement json)
    {
        Json = json;
        Epoch = json.GetProperty("epoch").GetInt64();
        Verdict = json.GetProperty("verdict").GetString()!;
        Complete = json.GetProperty("complete").GetBoolean();
        Conditions = json.GetProperty("conditions").GetList(static item => item.GetString()!);
        Reasons = json.GetProperty("reasons").GetList(static item => new PreviewReason(item));
        Steps = json.GetProperty("steps").GetList(static item => new PreviewStep(item));
        NewOsds = json.GetProperty("new_osds").GetIds();
        ShardsMoved = json.GetProperty("shards_moved").GetInt32();
        BytesMoved = json.GetProperty("bytes_moved").GetSize();
        BytesMovedIfHeld = json.GetProperty("bytes_moved_if_held").GetSize();
        ShardsPending = json.GetProperty("shards_pending").GetInt32();
        ShardsCancelled = json.GetProperty("shards_cancelled").GetInt32();
        BytesCancelled = json.GetProperty("bytes_cancelled").GetSize();
        DroppedUpmaps = json.GetProperty("dropped_upmaps").GetInt32();
        Before = new PreviewState(json.GetProperty("before"));
        After = new PreviewState(json.GetProperty("after"));
    }

    /// <summary>The OSD map that was used.</summary>
    public long Epoch { get; }

    /// <summary><c>safe</c>, <c>warning</c> or <c>unsafe</c>.</summary>
    public string Verdict { get; }

    /// <summary>Whether every command was simulated, with current statistics.</summary>
    public bool Complete { get; }

    /// <summary>Sentences on what is already down or recovering.</summary>
    public IReadOnlyList<string> Conditions { get; }

    /// <summary>The unsafe ones first.</summary>
    public IReadOnlyList<PreviewReason> Reasons { get; }

    /// <summary>One for each command.</summary>
    public IReadOnlyList<PreviewStep> Steps { get; }

    /// <summary>The IDs of the added OSDs.</summary>
    public IReadOnlyList<int> NewOsds { get; }

    /// <summary>The number of shards that must be copied because of the change.</summary>
    public int ShardsMoved { get; }

    /// <summary>Their size; null if it is unknown.</summary>
    public long? BytesMoved { get; }

    /// <summary>An estimate of what still moves if upmaps keep every shard in place that may stay.</summary>
    public long? BytesMovedIfHeld { get; }

    /// <summary>The number of shards whose pending backfill continues.</summary>
    public int ShardsPending { get; }

    /// <summary>The number of shards whose pending backfill the change cancels.</summary>
    public int ShardsCancelled { get; }

    /// <summary>Their size; null if it is unknown.</summary>
    public long? BytesCancelled { get; }

    /// <summary>The number of PGs whose upmaps the monitors remove.</summary>
    public int DroppedUpmaps { get; }

    /// <summary>The cluster without the change.</summary>
    public PreviewState Before { get; }

    /// <summary>The cluster with it.</summary>
    public PreviewState After { get; }

    /// <summary>The untyped form.</summary>
    public JsonElement Json { get; }
}
