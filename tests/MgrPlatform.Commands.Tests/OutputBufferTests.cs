using System.Buffers;

namespace MgrPlatform.Commands.Tests;

public sealed class OutputBufferTests
{
    [Fact]
    public void Large_output_is_complete_and_is_on_the_managed_heap_only_once()
    {
        const int Pieces = 700;
        var piece = new byte[100_003];
        new Random(1).NextBytes(piece);
        var before = GC.GetAllocatedBytesForCurrentThread();
        using var buffer = new OutputBuffer(OutputBuffer.MaxOutputLength);

        for (var i = 0; i < Pieces; i++)
        {
            buffer.Write(piece);
        }

        var output = buffer.ToArray();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, output.Length, output.Length + (20L << 20));
        Assert.Equal(Pieces * piece.Length, output.Length);
        Assert.All(Enumerable.Range(0, Pieces), i => Assert.True(output.AsSpan(i * piece.Length, piece.Length).SequenceEqual(piece)));
    }

    [Fact]
    public void Output_over_the_limit_fails_the_command()
    {
        using var buffer = new OutputBuffer(1 << 20);

        var error = Assert.Throws<CommandException>(() => buffer.Write(new byte[(1 << 20) + 1]));

        Assert.Equal(Errno.TooLong, error.Errno);
        Assert.Contains("limit of 1 MiB", error.Message, StringComparison.Ordinal);
    }
}
