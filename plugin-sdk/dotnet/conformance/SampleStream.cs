namespace MgrPlatform.PluginSdk.Conformance;

/// <summary>A stream of unknown length, which reports its end and its disposal.</summary>
internal sealed class SampleStream(byte[] content) : MemoryStream(content)
{
    public Action? OnEnd { get; init; }

    public Action? OnDispose { get; init; }

    public override bool CanSeek => false;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await base.ReadAsync(buffer, cancellationToken);
        if (count == 0)
        {
            OnEnd?.Invoke();
        }

        return count;
    }

    protected override void Dispose(bool disposing)
    {
        OnDispose?.Invoke();
        base.Dispose(disposing);
    }
}
