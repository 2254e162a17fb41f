using System.Buffers;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk.Hosting.Frames;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>Converts between a whole body and a stream, where the two sides of a request need different forms.</summary>
internal static class WholeBodies
{
    /// <returns>Null if the stream is longer than the limit.</returns>
    /// <exception cref="ModuleCallException">The stream was aborted or idle.</exception>
    public static async Task<ReadOnlyMemory<byte>?> CollectAsync(
        BodyPipe pipe, int maxLength, TimeSpan idleLimit, TimeProvider time, CancellationToken cancellationToken)
    {
        using var reader = new BodyReader(pipe);
        var collected = new ArrayBufferWriter<byte>();
        try
        {
            while (await reader.ReadAsync(collected.GetMemory(16 << 10), cancellationToken).AsTask()
                .WaitAsync(idleLimit, time, CancellationToken.None) is > 0 and var length)
            {
                collected.Advance(length);
                if (collected.WrittenCount > maxLength)
                {
                    return null;
                }
            }

            return collected.WrittenMemory;
        }
        catch (TimeoutException)
        {
            throw new ModuleCallException(-Errno.TimedOut, $"no data was transferred for {idleLimit.TotalSeconds:0} s");
        }
        catch (IOException) when (pipe.Failure is { } failure)
        {
            // The details of a module's failure are only for its log.
            throw new ModuleCallException(
                -Errno.InputOutput, $"the body is incomplete: {(failure.Traceback is null ? failure.Message : "the module has failed")}");
        }
    }

    /// <summary>Writes a whole body to a stream, and disposes it.</summary>
    public static async Task WriteAsync(MessageBody body, BodyPipe pipe)
    {
        try
        {
            await pipe.CopyFromAsync(body.Open(), long.MaxValue, pipe.Aborted);
            pipe.Complete();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ModuleCallException)
        {
            pipe.Abort(new ModuleCallException(-Errno.InputOutput, $"the manager cannot read it: {error.Message}"));
        }
        finally
        {
            body.Dispose();
        }
    }
}
