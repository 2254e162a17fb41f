namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Collects a reply that a module streams, and fails as soon as it exceeds the limit.</summary>
internal sealed class ReplyBuffer(ReplyLimit limit) : MemoryStream
{
    public ReadOnlyMemory<byte> Written => GetBuffer().AsMemory(0, (int)Length);

    // In a derived class, MemoryStream passes its span and asynchronous overloads to this one.
    public override void Write(byte[] buffer, int offset, int count)
    {
        limit.Require(Position + count);
        base.Write(buffer, offset, count);
    }

    public override void WriteByte(byte value)
    {
        limit.Require(Position + 1);
        base.WriteByte(value);
    }
}
