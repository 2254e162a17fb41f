namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>Reads a <see cref="BodyPipe"/>, and grants its credit. A read throws <see cref="IOException"/> after an abort.</summary>
internal sealed class BodyReader(BodyPipe pipe) : OneWayStream
{
    private Task<LineBuffer?>? _next;
    private int _offset;
    private int _consumed;

    public override bool CanRead => true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_next is null)
        {
            pipe.TryAddCredit(BodyPipe.WindowBytes);
            _next = pipe.ReadAsync();
        }

        try
        {
            // The part arrives on a thread that reads a connection, where the module's code must not run.
            var options = _next.IsCompleted ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding;
            Task next = _next.WaitAsync(cancellationToken);
            await next.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.CompletedTask.ConfigureAwait(options);
            await next.ConfigureAwait(false);
        }
        catch (ModuleCallException aborted)
        {
            throw new IOException($"the body is incomplete: {aborted.Message}", aborted);
        }

        var length = 0;
        while (length < buffer.Length && _next is { IsCompletedSuccessfully: true, Result: { } part })
        {
            length += Take(part, buffer.Span[length..]);
        }

        return length;
    }

    protected override void Dispose(bool disposing)
    {
        pipe.Cancel();
        base.Dispose(disposing);
    }

    private int Take(LineBuffer part, Span<byte> target)
    {
        var data = BodyPipe.DataOf(part).Span;
        var length = Math.Min(data.Length - _offset, target.Length);
        data.Slice(_offset, length).CopyTo(target);
        if ((_offset += length) < data.Length)
        {
            return length;
        }

        if ((_consumed += BodyPipe.CostOf(data.Length)) >= BodyPipe.MaxPartBytes)
        {
            pipe.TryAddCredit(_consumed);
            _consumed = 0;
        }

        part.Dispose();
        (_next, _offset) = (pipe.ReadAsync(), 0);
        return length;
    }
}
