using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Tests.Encoding;

public sealed class BufferPoolTests
{
    [Theory]
    [InlineData((128 * 1024) + 1)]
    [InlineData(1024 * 1024)]
    public void Threads_that_take_turns_share_one_large_buffer(int length)
    {
        HashSet<byte[]> buffers = [];
        for (var turn = 0; turn < 4; turn++)
        {
            var thread = new Thread(() =>
            {
                var buffer = BufferPool.Rent(length);
                buffers.Add(buffer);
                BufferPool.Return(buffer);
            });
            thread.Start();
            thread.Join();
        }

        Assert.InRange(Assert.Single(buffers).Length, length, 2 * length);
    }
}
