using System.Buffers;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;

namespace MgrPlatform.Modules.Tests.Runtimes;

public sealed class LargeJsonTests
{
    [Fact]
    public void Parsing_a_large_message_leaves_no_buffer_of_its_size_in_the_pool()
    {
        var json = new byte[70 << 20];
        json.AsSpan().Fill((byte)' ');
        "[7]"u8.CopyTo(json);

        using var document = LargeJson.Parse(json);

        Assert.Equal(7, document.RootElement[0].GetInt32());
        var before = GC.GetAllocatedBytesForCurrentThread();
        _ = ArrayPool<byte>.Shared.Rent(json.Length);
        Assert.True(GC.GetAllocatedBytesForCurrentThread() - before >= json.Length, "the pool had a buffer");
    }
}
